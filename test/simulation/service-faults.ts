/** The faults in which a user or another program changes the master Service. */
import { NAMESPACE } from "./cluster/controllers.ts";
import { SERVICE, type SimGroup } from "./group.ts";
import type { World } from "./world/world.ts";

/** No pod has this label, so a selector with it selects no pod. */
const FOREIGN_LABEL = { "statefulset.kubernetes.io/pod-name": "cache-0" };

export class ServiceFaults {
  readonly #group: SimGroup;
  readonly #world: World;
  /** schedules the end of a fault: calls `undo` after `ms`, or earlier if the run ends all faults */
  readonly #whenOver: (ms: number, undo: () => void) => void;

  constructor(group: SimGroup, whenOver: (ms: number, undo: () => void) => void) {
    this.#group = group;
    this.#world = group.world;
    this.#whenOver = whenOver;
  }

  /** Sets an annotation of the master Service. */
  annotate(key: string, value: string): void {
    const { api } = this.#group;
    const service = api.get("services", NAMESPACE, SERVICE);
    if (service === undefined) return;
    api.put("services", {
      ...service,
      metadata: { ...service.metadata, annotations: { ...service.metadata.annotations, [key]: value } },
    });
  }

  /** Adds FOREIGN_LABEL to the selector, as `helm upgrade` does with a chart that selects one pod by its name. */
  mergeSelector(everyMs: number, ms: number): void {
    const { api } = this.#group;
    let over = false;
    const merge = (): void => {
      const service = api.get("services", NAMESPACE, SERVICE);
      if (over || service === undefined) return;
      const selector = { ...(service.spec?.selector as Record<string, string> | undefined), ...FOREIGN_LABEL };
      api.put("services", { ...service, spec: { ...service.spec, selector } });
      if (everyMs > 0) this.#world.schedule(everyMs, merge);
    };
    merge();
    this.#whenOver(ms, () => {
      over = true;
    });
  }

  /** Another program changes the master Service again and again, so conditional writes of the handlers can fail. */
  conflicts(ms: number): void {
    let over = false;
    const touch = (): void => {
      if (over) return;
      this.annotate("other-program.example/updated-at", String(Math.floor(this.#world.now)));
      this.#world.schedule(this.#world.random.between(2, 30), touch);
    };
    touch();
    this.#whenOver(ms, () => {
      over = true;
    });
  }
}
