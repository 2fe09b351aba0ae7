/** An Application of Argo CD, with the Git repository from which it deploys. */
import { cpSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parseAllDocuments, stringify } from "yaml";
import { run } from "../../../scripts/cluster/process.ts";
import { type K8s, PROJECT } from "../../../scripts/driver/k8s.ts";
import { waitUntil } from "../../../scripts/driver/wait.ts";

export const ARGO_NAMESPACE = "argocd";
const REFRESH = "argocd.argoproj.io/refresh";

export interface ApplicationManifest {
  readonly metadata: { readonly name?: string; readonly annotations?: Readonly<Record<string, string>> };
  readonly spec: {
    readonly source: { readonly path: string; readonly helm?: object };
    readonly syncPolicy: object;
  };
}

export interface ApplicationOptions {
  /** where the Application deploys; also its name */
  readonly namespace: string;
  /** Argo CD's defaults, the options that docs/gitops.md gives for groups, or those of a manifest */
  readonly options: "defaults" | "recommended" | ApplicationManifest;
}

export interface ApplicationStatus {
  readonly sync?: { readonly status: string; readonly revision?: string };
  readonly health?: { readonly status: string };
  readonly resources?: readonly { readonly kind: string; readonly name: string; readonly status?: string }[];
  readonly conditions?: readonly { readonly message: string }[];
  readonly operationState?: {
    readonly phase: string;
    readonly message?: string;
    readonly operation: { readonly sync?: { readonly autoHealAttemptsCount?: number } };
  };
}

export interface Application {
  /** Commits these objects in place of the earlier ones, and asks Argo CD for a refresh. */
  commit(objects: readonly object[]): Promise<void>;
  /** Commits a copy of a folder, such as a chart, and asks for a refresh. */
  commitFolder(folder: string): Promise<void>;
  /** Runs `git revert HEAD`, and asks for a refresh. */
  revert(): Promise<void>;
  status(): Promise<ApplicationStatus>;
  /** Throws, with the state, unless the Application is Synced and Healthy at the head commit. Does not wait. */
  expectSynced(): Promise<void>;
  /** Deletes the Application. What it has deployed stays. */
  remove(): Promise<void>;
}

const DEFAULTS: ApplicationManifest = {
  metadata: {},
  spec: { source: { path: "groups" }, syncPolicy: { automated: { prune: true, selfHeal: true } } },
};

/** One of the two Applications in docs/gitops.md. */
export function documentedApplication(name: "redis-ha" | "groups"): ApplicationManifest {
  const page = readFileSync(join(PROJECT, "docs", "gitops.md"), "utf8");
  const example = /```yaml\n(apiVersion: argoproj\.io.*?)```/s.exec(page)?.[1] ?? "";
  const manifests = parseAllDocuments(example).map((document): ApplicationManifest => document.toJS());
  const found = manifests.find(({ metadata }) => metadata.name === name);
  if (found === undefined) throw new Error(`docs/gitops.md has no Application ${name}`);
  return found;
}

function manifestOf(options: ApplicationOptions["options"]): ApplicationManifest {
  if (options === "defaults") return DEFAULTS;
  return options === "recommended" ? documentedApplication("groups") : options;
}

/** `repository` is an empty folder. */
export async function createApplication(
  k8s: K8s,
  repository: string,
  { namespace, options }: ApplicationOptions,
): Promise<Application> {
  const { metadata, spec } = manifestOf(options);
  const source = join(repository, spec.source.path);
  const author = ["-c", "user.name=test", "-c", "user.email=test@example.org", "-c", "commit.gpgSign=false"];
  const git = async (...args: string[]): Promise<string> =>
    (await run("git", [...author, ...args], { cwd: repository })).stdout.trim();
  const commitAll = async (): Promise<void> => {
    await git("add", "--all");
    await git("commit", "--allow-empty", "--message=Change the manifests");
  };
  const applications = `/apis/argoproj.io/v1alpha1/namespaces/${ARGO_NAMESPACE}/applications`;
  const target = ["-n", ARGO_NAMESPACE, `application/${namespace}`];
  const status = async (): Promise<ApplicationStatus> =>
    (await k8s.kube.get<{ status?: ApplicationStatus }>(`${applications}/${namespace}`)).status ?? {};

  await git("init", "--initial-branch=main");
  mkdirSync(source, { recursive: true });
  writeFileSync(join(source, ".gitkeep"), "");
  await commitAll();
  const application = {
    apiVersion: "argoproj.io/v1alpha1",
    kind: "Application",
    metadata: { ...metadata, name: namespace, namespace: ARGO_NAMESPACE },
    spec: {
      ...spec,
      project: "default",
      source: { ...spec.source, repoURL: `file://${repository}`, targetRevision: "main" },
      destination: { server: "https://kubernetes.default.svc", namespace },
    },
  };
  await k8s.kubectl(["apply", "-f", "-"], { input: JSON.stringify(application) });

  /** Waits for the end, at which Argo CD removes the annotation: a request that is made before would be lost. */
  const refresh = async (): Promise<void> => {
    await k8s.kubectl(["annotate", ...target, "--overwrite", `${REFRESH}=normal`]);
    await waitUntil("the refresh of the Application", 180_000, async () => {
      const now = await k8s.kube.get<ApplicationManifest>(`${applications}/${namespace}`);
      if (now.metadata.annotations?.[REFRESH] !== undefined) throw new Error("it is still requested");
    });
  };

  return {
    commit: async (objects) => {
      // Kubernetes reads YAML 1.1, in which a bare `yes` is no string.
      const documents = objects.map((object) => stringify(object, { version: "1.1", aliasDuplicateObjects: false }));
      writeFileSync(join(source, "objects.yaml"), documents.join("---\n"));
      await commitAll();
      await refresh();
    },
    commitFolder: async (folder) => {
      cpSync(folder, source, { recursive: true });
      await commitAll();
      await refresh();
    },
    revert: async () => {
      await git("revert", "--no-edit", "HEAD");
      await refresh();
    },
    status,
    expectSynced: async () => {
      const [head, now] = [await git("rev-parse", "HEAD"), await status()];
      const isDone = now.sync?.revision === head && now.sync.status === "Synced" && now.health?.status === "Healthy";
      if (!isDone) throw new Error(`Application ${namespace}: ${describeStatus(now, head)}`);
    },
    remove: async () => {
      await k8s.kubectl(["delete", ...target, "--ignore-not-found"]);
    },
  };
}

/** The objects that differ from Git, as `Kind/name`. */
export const outOfSync = ({ resources = [] }: ApplicationStatus): string[] =>
  resources.filter(({ status }) => status === "OutOfSync").map(({ kind, name }) => `${kind}/${name}`);

function describeStatus(status: ApplicationStatus, head: string): string {
  const { sync, health, operationState, conditions = [] } = status;
  return [
    `${sync?.status} and ${health?.status} at ${sync?.revision === head ? "the head" : "an earlier"} commit`,
    `OutOfSync: ${outOfSync(status).join(", ") || "nothing"}`,
    `last sync: ${operationState === undefined ? "none" : `${operationState.phase} (${operationState.message})`}`,
    ...conditions.map(({ message }) => message),
  ].join("; ");
}
