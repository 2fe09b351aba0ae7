/** Reads the server's version from the tag of an image, and refuses a version that redis-ha cannot run. Pure. */

import { ADVICE } from "../../model/advice/catalogue.ts";
import { workloadNamed } from "../../model/advice/kubectl.ts";
import type { Release } from "../../model/servers/rdb-format.ts";
import { asString, field } from "../json.ts";
import type { ServerInPod } from "../pod/password-source.ts";
import { isOfficialImage } from "../pod/plain-server.ts";
import type { WorkloadFacts } from "./workload-reader.ts";

/** Images such as `redis:8`, `docker.io/valkey/valkey:8.1-alpine` and `redis/redis-stack-server:7.4.0-v3`. */
const IMAGE = /(?:^|\/)(redis|valkey)(?:-server|-stack|-stack-server|-bundle)?:v?(\d+)(?:\.(\d+))?/;

export function releaseOf(image = ""): Release | undefined {
  const [, product, major, minor] = IMAGE.exec(image) ?? [];
  if ((product !== "redis" && product !== "valkey") || major === undefined) return undefined;
  return { product, major: Number(major), minor: minor === undefined ? undefined : Number(minor) };
}

export const releaseName = ({ product, major, minor }: Release): string =>
  `${product} ${major}${minor === undefined ? "" : `.${minor}`}`;

/** The releases of Redis before 6.2 that were published as images. docker/boot/server.sh checks the real version. */
const OLD_RELEASES: readonly string[] = ["2.6", "2.8", "3.0", "3.2", "4.0", "5.0", "6.0"];

/** The tag of a private image, such as `shop/redis:3`, may count that image's own builds. So it must name a release exactly. */
function unsupportedRelease(image: string): Release | undefined {
  const release = releaseOf(image);
  if (release?.product !== "redis") return undefined;
  const { major, minor } = release;
  const isOld = minor === undefined ? major < 6 && isOfficialImage(image) : OLD_RELEASES.includes(`${major}.${minor}`);
  return isOld ? release : undefined;
}

/** @param isRunning the server is a plain Redis that is about to be adopted */
export function checkRelease(server: ServerInPod, workload: WorkloadFacts, namespace: string, isRunning: boolean): string[] {
  const [name, image = ""] = [asString(field(server.container, "name")), asString(field(server.container, "image"))];
  const release = unsupportedRelease(image);
  if (release === undefined) return [];
  const problem = `container "${name}": the image is ${releaseName(release)}, but redis-ha needs Redis 6.2 or newer, or Valkey`;
  if (!isRunning) return [`${problem}. Use a newer image`];
  const newer = image.replace(/:[^/]*$/, ":6.2");
  const upgrade = ADVICE.upgradePlainRedis(workloadNamed(namespace, workload), name ?? "", newer);
  return [`${problem}. First upgrade the plain Redis, and then repeat your change. ${upgrade.text}`];
}
