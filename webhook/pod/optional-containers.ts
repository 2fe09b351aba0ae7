/**
 * Adds the containers that only some annotations ask for: the archiver and the exporter. They are regular containers after
 * the user's, without probes. A native sidecar that cannot be pulled or started would keep Redis from starting.
 */
import { ARCHIVER } from "../../model/settings/archive-settings.ts";
import { EXPORTER } from "../../model/settings/exporter.ts";
import type { GroupSettings } from "../../model/settings/settings.ts";
import { at, covers, field, type JsonObject, objects } from "../json.ts";
import { archiverSidecar, archiverWarnings, isArchiver } from "./archiver-container.ts";
import { needsArchiver } from "./archiver-secrets.ts";
import { exporterSidecar, exporterWarnings, isAddedExporter, needsExporter } from "./exporter-container.ts";
import type { Patch } from "./patch.ts";
import type { PodView } from "./view.ts";

interface OptionalContainer {
  readonly name: string;
  readonly isNeeded: (settings: GroupSettings) => boolean;
  /** whether a container of the pod is this one, from an earlier injection */
  readonly matches: (container: JsonObject) => boolean;
  readonly build: (view: PodView) => JsonObject;
  readonly warningsOf: (container: JsonObject) => string[];
}

const OPTIONAL_CONTAINERS: readonly OptionalContainer[] = [
  {
    name: ARCHIVER.container,
    isNeeded: needsArchiver,
    matches: isArchiver,
    build: archiverSidecar,
    warningsOf: archiverWarnings,
  },
  {
    name: EXPORTER.container,
    isNeeded: needsExporter,
    matches: isAddedExporter,
    build: exporterSidecar,
    warningsOf: exporterWarnings,
  },
];

export const isOptionalContainer = (container: JsonObject): boolean =>
  OPTIONAL_CONTAINERS.some(({ matches }) => matches(container));

export const optionalContainersFor = (settings: GroupSettings): OptionalContainer[] =>
  OPTIONAL_CONTAINERS.filter(({ isNeeded }) => isNeeded(settings));

/** Call this after all other steps that change containers: a removal changes their indexes. */
export function injectOptionalContainers(view: PodView, patch: Patch, warnings: string[]): void {
  const path = ["spec", "containers"];
  const list = at(view.pod, ...path);
  const present = objects(list).filter(({ object }) => isOptionalContainer(object));
  const needed = optionalContainersFor(view.settings);
  for (const { matches, build, warningsOf } of needed) {
    const container = build(view);
    const found = present.find(({ object }) => matches(object));
    if (found === undefined) patch.append(path, list, container);
    else if (view.fresh && !isCurrent(found.object, container)) patch.replace([...path, found.index], container);
    warnings.push(...warningsOf(container));
  }
  if (!view.fresh) return;
  const stale = present.filter(({ object }) => !needed.some(({ matches }) => matches(object)));
  for (const { index } of stale.toReversed()) patch.remove([...path, index]);
}

/** A copied container may have a variable too many, such as a former `from-time`. */
const isCurrent = (found: JsonObject, wanted: JsonObject): boolean =>
  covers(found, wanted) && objects(field(found, "env")).length === objects(field(wanted, "env")).length;
