/** Packs manifests/chart with the version and the images of a release. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { isScalar, parse, parseDocument, stringify, visit } from "yaml";
import { ROOT } from "../bundle/bundle.ts";
import type { Images } from "../manifests/base.ts";
import { copiesOf, pack } from "./archive.ts";
import { NO_REGISTRY } from "./names.ts";

const CHART = join(ROOT, "manifests/chart");
const read = (name: string): string => readFileSync(join(CHART, name), "utf8");

/** Returns the content of Chart.yaml, and the chart as tar.gz. */
export async function packChart(version: string, images: Images): Promise<{ metadata: object; archive: Buffer }> {
  const metadata = { ...(parse(read("Chart.yaml")) as object), version, appVersion: version };
  const { compressed } = await pack([
    ...copiesOf(CHART, "redis-ha"),
    { path: "redis-ha/Chart.yaml", content: stringify(metadata) },
    { path: "redis-ha/values.yaml", content: valuesWith(read("values.yaml"), images) },
  ]);
  return { metadata, archive: compressed };
}

/**
 * Sets the images in the text of values.yaml. Each image has the form REPOSITORY:TAG@DIGEST. The result keeps the
 * comments, because `helm show values` prints them.
 */
export function valuesWith(text: string, images: Images): string {
  const values = parseDocument(text);
  for (const [key, image] of Object.entries({ image: images.server, bootImage: images.boot })) {
    const colon = image.lastIndexOf(":", image.indexOf("@"));
    values.setIn([key, "repository"], image.slice(0, colon));
    values.setIn([key, "tag"], image.slice(colon + 1));
  }
  visit(values, (_, node) => {
    if (isScalar(node) && node.commentBefore?.includes(NO_REGISTRY)) node.commentBefore = " The image of redis-ha.";
  });
  return values.toString({ lineWidth: 0 });
}
