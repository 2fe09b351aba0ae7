/**
 * Reads the kustomize base, and the two images of overlays/default. manifests/install.yaml and the chart are made from
 * the base.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Plugin } from "esbuild";
import { parse, parseAllDocuments } from "yaml";
import { nodeAgentYaml } from "../../cli/install/install-yaml.ts";
import type { KubeObject } from "../../kube/types.ts";
import { imageBeside } from "../../model/settings/archive-settings.ts";

const ROOT = join(import.meta.dirname, "../..");
const read = (path: string): string => readFileSync(join(ROOT, "manifests", path), "utf8");

export interface Images {
  readonly server: string;
  readonly boot: string;
}

/** These patterns match the placeholder image names in manifests/base. */
const PLACEHOLDERS: Readonly<Record<keyof Images, RegExp>> = {
  server: /^(\s+image:) redis-ha$/gm,
  boot: /^(\s+value:) redis-ha-boot$/gm,
};

/** The files of the base, in the order of its kustomization. */
export function baseFiles(): { readonly name: string; readonly text: string }[] {
  const { resources } = parse(read("base/kustomization.yaml")) as { resources: string[] };
  return resources.map((name) => ({ name, text: read(`base/${name}`) }));
}

/** Both images of the default overlay. */
export function defaultImages(): Images {
  const { images, patches } = parse(read("overlays/default/kustomization.yaml")) as {
    images: { newName: string; newTag: string }[];
    patches: { patch: string }[];
  };
  const boot = /REDIS_HA_BOOT_IMAGE\s+value: (\S+)/.exec(patches[0]?.patch ?? "")?.[1];
  const [server] = images;
  if (server === undefined || boot === undefined) throw new Error("overlays/default does not name both images");
  return { server: `${server.newName}:${server.newTag}`, boot };
}

/**
 * Replaces the placeholder image names in YAML from manifests/base with `images`. Throws if a placeholder is missing,
 * so that a change of the base is noticed.
 */
export function withImages(text: string, images: Images): string {
  return (Object.keys(PLACEHOLDERS) as (keyof Images)[]).reduce((done, which) => {
    const replaced = done.replace(PLACEHOLDERS[which], `$1 ${images[which]}`);
    if (replaced === done) throw new Error(`manifests/base does not name the ${which} image`);
    return replaced;
  }, text);
}

/** The objects of the default installation. */
export function installObjects(): KubeObject[] {
  const text = withImages(
    baseFiles()
      .map((file) => file.text)
      .join("---\n"),
    defaultImages(),
  );
  return parseAllDocuments(text).map((document) => document.toJS() as KubeObject);
}

/** Returns the text of manifests/install.yaml. If `images` is given, those images replace the default images. */
export function installText(images?: Images): string {
  const text = read("install.yaml");
  if (images === undefined) return text;
  const { server, boot } = defaultImages();
  const archiver = `\n            - name: REDIS_HA_ARCHIVER_IMAGE\n              value: ${images.server}`;
  // Remove the comment in the first line, which applies only to the file in the repository.
  return text
    .replace(/^#.*\n/, "")
    .replaceAll(server, images.server)
    .replaceAll(boot, imageBeside(images.boot) === images.server ? images.boot : images.boot + archiver);
}

/**
 * An esbuild plugin that embeds the text of manifests/install.yaml in the bundle. The plugin replaces the module
 * cli/install/install-yaml.ts, which would read that file at run time.
 */
export const manifestsInBundle = (images?: Images): Plugin => ({
  name: "manifests",
  setup: ({ onLoad }) => {
    onLoad({ filter: /cli[\\/]install[\\/]install-yaml\.ts$/ }, () => ({
      contents: `const text = ${JSON.stringify(installText(images))};\nexport const installYaml = () => text;\nexport const nodeAgentYaml = () => ${JSON.stringify(nodeAgentYaml())};\n`,
      loader: "js",
    }));
  },
});
