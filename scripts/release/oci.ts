/** Writes OCI image layouts (the OCI Image Format Specification, image-layout.md). */
import { hash } from "node:crypto";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Archive } from "./archive.ts";
import type { Architecture } from "./names.ts";

interface Descriptor {
  readonly mediaType: string;
  readonly digest: string;
  readonly size: number;
}

/** An image for one architecture. */
export interface Image {
  readonly architecture: Architecture;
  readonly config: object;
  readonly layers: readonly Archive[];
}

const TYPE = {
  index: "application/vnd.oci.image.index.v1+json",
  manifest: "application/vnd.oci.image.manifest.v1+json",
  config: "application/vnd.oci.image.config.v1+json",
  layer: "application/vnd.oci.image.layer.v1.tar+gzip",
  chartConfig: "application/vnd.cncf.helm.config.v1+json",
  chart: "application/vnd.cncf.helm.chart.content.v1.tar+gzip",
};

/** Writes a layout with one image for several architectures. Returns the digest of its index. */
export function writeImage(folder: string, tag: string, images: readonly Image[]): string {
  const manifests = images.map(({ architecture, config, layers }) => {
    const platform = { architecture, os: "linux" };
    const rootfs = { type: "layers", diff_ids: layers.map(({ diffId }) => diffId) };
    const manifest = addDocument(folder, TYPE.manifest, {
      config: addBlob(folder, TYPE.config, JSON.stringify({ created: "1970-01-01T00:00:00Z", ...platform, config, rootfs })),
      layers: layers.map(({ compressed }) => addBlob(folder, TYPE.layer, compressed)),
    });
    return { ...manifest, platform };
  });
  return addTag(folder, tag, addDocument(folder, TYPE.index, { manifests }));
}

/**
 * Writes a layout with a Helm chart, and returns its digest. `helm push` is not used, because it adds a timestamp that
 * would change the digest.
 * @param metadata the content of Chart.yaml
 */
export function writeChart(folder: string, tag: string, metadata: object, chart: Buffer): string {
  const config = addBlob(folder, TYPE.chartConfig, JSON.stringify(metadata));
  return addTag(folder, tag, addDocument(folder, TYPE.manifest, { config, layers: [addBlob(folder, TYPE.chart, chart)] }));
}

function addBlob(folder: string, mediaType: string, content: Buffer | string): Descriptor {
  const sum = hash("sha256", content);
  mkdirSync(join(folder, "blobs/sha256"), { recursive: true });
  writeFileSync(join(folder, "blobs/sha256", sum), content);
  return { mediaType, digest: `sha256:${sum}`, size: Buffer.byteLength(content) };
}

const addDocument = (folder: string, mediaType: string, fields: object): Descriptor =>
  addBlob(folder, mediaType, JSON.stringify({ schemaVersion: 2, mediaType, ...fields }));

function addTag(folder: string, tag: string, tagged: Descriptor): string {
  const manifests = [{ ...tagged, annotations: { "org.opencontainers.image.ref.name": tag } }];
  writeFileSync(join(folder, "oci-layout"), JSON.stringify({ imageLayoutVersion: "1.0.0" }));
  writeFileSync(join(folder, "index.json"), JSON.stringify({ schemaVersion: 2, mediaType: TYPE.index, manifests }));
  return tagged.digest;
}
