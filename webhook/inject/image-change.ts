/**
 * Warns if the new image of a workload cannot read the data of the running pods. The roll-out would stop at the first
 * new pod. The versions come only from the tags of the images.
 */
import { asString, at, field, type JsonObject, objects } from "../json.ts";

interface Version {
  readonly product: "redis" | "valkey";
  readonly major: number;
  /** undefined: the tag names no minor version */
  readonly minor: number | undefined;
}

/** @param next the pod that the workload would create now */
export function checkImages(old: JsonObject | undefined, next: JsonObject): string[] {
  const before = imagesOf(at(old, "spec", "template"));
  return [...imagesOf(next)].flatMap(([container, image]) => {
    const [from, to] = [versionOf(before.get(container)), versionOf(image)];
    if (from === undefined || to === undefined || canRead(to, from)) return [];
    return [
      `container ${container}: ${nameOf(to)} cannot read the data of ${nameOf(from)}, so new pods get no data (docs/upgrade.md)`,
    ];
  });
}

const imagesOf = (pod: unknown): ReadonlyMap<string, string> =>
  new Map(
    objects(at(pod, "spec", "containers")).map(({ object }) => [
      asString(field(object, "name")) ?? "",
      asString(field(object, "image")) ?? "",
    ]),
  );

/** Images such as `redis:8`, `docker.io/valkey/valkey:8.1-alpine` and `redis/redis-stack-server:7.4.0-v3`. */
const IMAGE = /(?:^|\/)(redis|valkey)(?:-server|-stack|-stack-server|-bundle)?:v?(\d+)(?:\.(\d+))?/;

function versionOf(image = ""): Version | undefined {
  const [, product, major, minor] = IMAGE.exec(image) ?? [];
  if ((product !== "redis" && product !== "valkey") || major === undefined) return undefined;
  return { product, major: Number(major), minor: minor === undefined ? undefined : Number(minor) };
}

/**
 * Whether `reader` can load the files of `writer`. Redis and Valkey share the RDB formats up to that of Redis 7.2.
 * Neither can read the later formats of the other product.
 */
function canRead(reader: Version, writer: Version): boolean {
  const format = formatOf(writer);
  return formatOf(reader) >= format && (reader.product === writer.product || format <= LAST_SHARED_FORMAT);
}

const LAST_SHARED_FORMAT = 11;

/**
 * Returns the RDB format that this version writes (RDB_VERSION in rdb.h). A tag without a minor version means the
 * newest minor version: `redis:7` is 7.4. For versions after Redis 8.8 and Valkey 9, the result is a guess.
 */
function formatOf({ product, major, minor = Number.POSITIVE_INFINITY }: Version): number {
  if (product === "valkey") return major < 9 ? LAST_SHARED_FORMAT : 80 + (major - 9);
  if (major < 7) return 9;
  if (major === 7 && minor < 4) return minor < 2 ? 10 : LAST_SHARED_FORMAT;
  if (major === 7 || (major === 8 && minor < 6)) return 12;
  return major === 8 && minor < 8 ? 13 : 14 + (major - 8);
}

const nameOf = ({ product, major, minor }: Version): string => `${product} ${major}${minor === undefined ? "" : `.${minor}`}`;
