/** The manifest for krew, the plugin manager of kubectl. Pure. */
import { stringify } from "yaml";
import manifest from "../../package.json" with { type: "json" };
import { archiveOf, fileOn, type Release, SYSTEMS } from "./names.ts";

/** Returns the manifest as YAML. `checksum` returns the SHA-256 of a file of the release. */
export function krewManifest({ version, downloads }: Release, checksum: (name: string) => string): string {
  return stringify({
    apiVersion: "krew.googlecontainertools.github.com/v1alpha2",
    kind: "Plugin",
    metadata: { name: manifest.name },
    spec: {
      version: `v${version}`,
      shortDescription: "Operate highly available Redis and Valkey",
      description: manifest.description,
      platforms: SYSTEMS.map((system) => ({
        selector: { matchLabels: system },
        uri: `${downloads}/${archiveOf(system)}`,
        sha256: checksum(archiveOf(system)),
        bin: fileOn(system, "redis-ha"),
      })),
    },
  });
}
