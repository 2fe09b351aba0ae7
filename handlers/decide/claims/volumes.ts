/** Reads from a PersistentVolume where its data is, and finds the claims of a pool that lead to one folder. Pure. */
import { posix } from "node:path";
import type { PersistentVolume } from "../../../kube/types.ts";
import { short } from "../../../model/text/short.ts";
import type { Folder, PoolState, VolumeFact } from "./state.ts";

const MAX_PATH_IN_MESSAGE = 200;

export function volumeFact({ spec = {} }: PersistentVolume): VolumeFact {
  const terms = spec.nodeAffinity?.required?.nodeSelectorTerms ?? [];
  const keys = terms.flatMap(({ matchExpressions = [], matchFields = [] }) =>
    [...matchExpressions, ...matchFields].map(({ key }) => key),
  );
  // Drivers have labels of their own, such as topology.ebs.csi.aws.com/zone and topology.gke.io/zone.
  const isZonal = keys.some((key) => key.endsWith("zone")) && !keys.some((key) => /(hostname|node|metadata\.name)$/.test(key));
  const isShareable = spec.accessModes?.includes("ReadWriteMany") === true;
  const isFolder = (spec.nfs ?? spec.hostPath ?? spec.local ?? spec.csi?.volumeAttributes?.share) !== undefined;
  return { isZonal, isAttached: !isShareable && !isFolder, folder: folderOf(spec) };
}

function folderOf({ nfs, hostPath, local, csi, nodeAffinity }: NonNullable<PersistentVolume["spec"]>): Folder | undefined {
  const folder = (store: string, ...parts: string[]): Folder => ({ store, path: posix.join("/", ...parts, "/") });
  if (nfs !== undefined) return folder(`nfs ${nfs.server}`, nfs.path);
  const onNode = hostPath ?? local;
  if (onNode !== undefined) return folder(`node ${JSON.stringify(nodeAffinity)}`, onNode.path);
  if (csi === undefined) return undefined;
  // The CSI drivers for NFS and SMB name the share and the folder in these attributes.
  const { server, share, source, subdir, subDir = subdir ?? "" } = csi.volumeAttributes ?? {};
  if (server !== undefined && share !== undefined) return folder(`nfs ${server}`, share, subDir);
  if (source?.startsWith("//")) return folder("smb", source, subDir);
  return folder(`${csi.driver} ${csi.volumeHandle}`);
}

/** A claim that must not be used, because its folder is that of another claim, contains it, or lies in it. */
export interface FolderConflict {
  readonly claim: string;
  /** the claim that is used instead */
  readonly other: string;
  /** the folder that they have in common */
  readonly path: string;
}

/** Of the claims that lead to one folder, one stays usable: one that is in use, or else the one with the newest data. */
export function folderConflicts({ pool, poolPods, volumes }: PoolState, current: readonly string[]): FolderConflict[] {
  const inUse = poolPods.filter(({ kind, phase }) => kind !== "foreign" && phase !== "waiting").map(({ claim }) => claim);
  const usable: (Folder & { readonly claim: string })[] = [];
  const conflicts: FolderConflict[] = [];
  for (const claim of new Set([...inUse, ...current, ...pool.claims.keys()])) {
    const folder = volumes?.get(claim)?.folder;
    const isBeingDeleted = pool.claims.get(claim)?.metadata?.deletionTimestamp !== undefined && !inUse.includes(claim);
    if (folder === undefined || isBeingDeleted) continue;
    const other = usable.find(
      ({ store, path }) => store === folder.store && (path.startsWith(folder.path) || folder.path.startsWith(path)),
    );
    if (other === undefined) usable.push({ ...folder, claim });
    else {
      const outer = other.path.length < folder.path.length ? other.path : folder.path;
      conflicts.push({ claim, other: other.claim, path: short(outer, MAX_PATH_IN_MESSAGE) });
    }
  }
  return conflicts;
}
