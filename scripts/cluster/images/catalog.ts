import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { versions } from "node:process";
import { EXPORTER } from "../../../model/settings/exporter.ts";
import { cached } from "../build/artifact.ts";
import { buildPause } from "../build/node-tools.ts";
import { MINIO_IMAGE, makeMinioImage } from "../object-store.ts";
import { SOURCES } from "../paths.ts";
import { PAUSE_IMAGE } from "../versions.ts";
import { writeArchive } from "./archive.ts";
import { makeBusyboxImage, makeHaproxyImage, makeNodeImage } from "./bases.ts";
import { EXPORTER_IMAGE, makeDefaultExporterImage, makeExporterImage } from "./exporter.ts";
import { GIVEN_SERVER, type GivenServer } from "./given-server.ts";
import { makeServerImage, type Server } from "./servers.ts";
import { makeStandIn, STAND_INS, type StandIn, sourcesOf, standInFor } from "./stand-ins.ts";

type Recipe = {
  tags: readonly string[];
  what: string;
  make: (target: string, log: string) => Promise<void>;
  /** more files whose change makes a rebuild necessary */
  sources?: readonly string[];
};

/** Increase this number to force a rebuild of the cached images. `recipeHash` does not cover the build code. */
const REVISION = 4;

function server(name: string, what: Server, tags: readonly string[]): Recipe {
  const all = [name, ...tags].map((tag) => `docker.io/${what.flavour === "redis" ? "library" : "valkey"}/${what.flavour}:${tag}`);
  return {
    tags: all,
    what: `image ${all[0]} from Debian ${what.suite} (about 40 s)`,
    make: async (target, log) => await makeServerImage(what, all, target, log),
  };
}

function standIn([tag, what]: [string, StandIn]): [string, Recipe] {
  const make: Recipe["make"] = async (target, log) => await makeStandIn(what, [tag], await debianRedis(), target, log);
  const file = `stand-in-${basename(tag).replace(":", "-")}`;
  return [file, { tags: [tag], what: `stand-in for the image ${tag}`, make, sources: sourcesOf(what) }];
}

const REDIS_7 = server("7", { flavour: "redis", suite: "bookworm" }, ["7.0"]);
const debianRedis = (): Promise<string> => archiveOf("redis-7", REDIS_7);

/** One image under the tags of Debian's servers. An image of Valkey has the commands of Redis too, but not the reverse. */
function given(from: GivenServer): Recipe {
  const what = standInFor(from);
  const replaced = from.name === "redis" ? ["redis-7", "redis-8"] : ["redis-7", "redis-8", "valkey-8", "valkey-9"];
  const tags = replaced.flatMap((file) => CATALOG[file]?.tags ?? []);
  const make: Recipe["make"] = async (target, log) => await makeStandIn(what, tags, await debianRedis(), target, log);
  return { tags, what: `image with the programs of ${from.bin}`, make, sources: [...sourcesOf(what), from.server, from.cli] };
}

type Make = (tags: readonly string[], target: string, log: string) => Promise<void>;

function base(name: string, others: readonly string[], make: Make, origin: string): Recipe {
  const tags = [name, ...others].map((tag) => `docker.io/library/${tag}`);
  return { tags, what: `image ${tags[0]} ${origin}`, make: async (target, log) => await make(tags, target, log) };
}

/** The images that need no registry, by the file name of their archive. */
const CATALOG: Readonly<Record<string, Recipe>> = {
  pause: {
    tags: [PAUSE_IMAGE],
    what: `image ${PAUSE_IMAGE}`,
    make: async (target, log) =>
      await writeArchive(await buildPause(), [PAUSE_IMAGE], { Entrypoint: ["/pause"], User: "65535:65535" }, target, log),
  },
  "redis-7": REDIS_7,
  "redis-8": server("8", { flavour: "redis", suite: "trixie" }, ["8.0"]),
  "valkey-8": server("8", { flavour: "valkey", suite: "trixie" }, ["8.1"]),
  "valkey-9": server("9", { flavour: "valkey", suite: "forky" }, ["9.1"]),
  ...Object.fromEntries(Object.entries(STAND_INS).map(standIn)),
  "node-24": base(
    "node:24-bookworm-slim",
    ["node:24-slim", `node:${versions.node}-bookworm-slim`],
    makeNodeImage,
    "from Debian bookworm and this Node (about 30 s)",
  ),
  "haproxy-2.6": base("haproxy:2.6", ["haproxy:2.6-bookworm"], makeHaproxyImage, "from Debian bookworm (about 25 s)"),
  minio: { tags: [MINIO_IMAGE], what: `image ${MINIO_IMAGE} from conda-forge`, make: makeMinioImage },
  exporter: { tags: [EXPORTER_IMAGE], what: `stand-in for the image ${EXPORTER_IMAGE}`, make: makeExporterImage },
  "default-exporter": {
    tags: [EXPORTER.image],
    what: `stand-in for the image ${EXPORTER.image}`,
    make: makeDefaultExporterImage,
  },
  busybox: base("busybox:1.35", ["busybox:latest"], makeBusyboxImage, "from Debian's busybox-static"),
};

/** Lists the images that scripts/cluster can build, each by its first tag. */
export function allImages(): string[] {
  return Object.values(CATALOG).flatMap((recipe) => recipe.tags.slice(0, 1));
}

/**
 * Expands a short image name: "redis:7" becomes "docker.io/library/redis:7". Names are looked up in CATALOG first, so
 * "valkey:9" becomes "docker.io/valkey/valkey:9".
 */
export function fullName(image: string): string {
  const parts = image.split("/");
  const first = parts[0] ?? "";
  if (parts.length === 1) {
    const official = `docker.io/library/${image}`;
    const tags = Object.values(CATALOG).flatMap((recipe) => recipe.tags);
    return tags.includes(official) ? official : (tags.find((tag) => tag.endsWith(`/${image}`)) ?? official);
  }
  return first.includes(".") || first.includes(":") || first === "localhost" ? image : `docker.io/${image}`;
}

/** Returns the path of an image's docker-archive. Builds a missing archive. The name may be short ("valkey:9"). */
export async function imageArchive(image: string): Promise<string> {
  const name = fullName(image);
  const recipes = Object.entries({ ...(GIVEN_SERVER && { "given-server": given(GIVEN_SERVER) }), ...CATALOG });
  const found = recipes.find(([, recipe]) => recipe.tags.some((tag) => tag === name));
  if (found === undefined) {
    throw new Error(`no image ${name} here; known are ${allImages().join(", ")}; or give the tar file of a docker-archive`);
  }
  return await archiveOf(...found);
}

const archiveOf = (file: string, recipe: Recipe): Promise<string> =>
  cached({ path: `images/${file}-${recipeHash(recipe)}.tar`, what: recipe.what, make: recipe.make, kept: 2 });

function recipeHash(recipe: Recipe): string {
  const entrypoint = readFileSync(join(SOURCES, "images", "files", "docker-entrypoint.sh"));
  return createHash("sha256")
    .update(`${REVISION} ${recipe.tags.join(" ")}\n`)
    .update(entrypoint)
    .update(Buffer.concat((recipe.sources ?? []).map((file) => readFileSync(file))))
    .digest("hex")
    .slice(0, 10);
}

/** Returns the archives of images that are given by name or as tar files. */
export async function archivesOf(images: readonly string[]): Promise<string[]> {
  const archives: string[] = [];
  for (const image of images) archives.push(image.endsWith(".tar") ? image : await imageArchive(image));
  return [...new Set(archives)];
}
