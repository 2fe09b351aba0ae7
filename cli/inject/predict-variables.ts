/** Names the variables that Kubernetes will give other pods for the Services that redis-ha creates. Pure. */

import { serviceSpecs } from "../../handlers/decide/objects/service-specs.ts";
import type { GroupSettings } from "../../model/settings/settings.ts";
import type { InFiles } from "./in-files.ts";
import type { Prediction } from "./prediction.ts";

export function predictVariables({ cluster, port, masterService }: GroupSettings, objects: InFiles): Prediction[] {
  const specs = serviceSpecs(cluster, port);
  const prefixes = Object.values(specs)
    // A Service that the annotation names takes the place of the default one.
    .filter((service) => service !== specs.master || masterService === undefined)
    .filter(({ name, spec }) => spec.clusterIP !== "None" && objects(`Service/${name}`).length === 0)
    .map(({ name }) => name.toUpperCase().replaceAll("-", "_"));
  if (prefixes.length === 0) return [];
  const text =
    `new pods of the namespace get the variables ${prefixes.map((prefix) => `${prefix}_PORT`).join(", ")} with values like tcp://…, ` +
    "and others that begin alike. If an application has a setting of such a name, set it, or give its pods enableServiceLinks: false";
  return [{ kind: "changes", text }];
}
