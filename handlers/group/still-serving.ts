/** Finds the plain Redis that still has the clients, while redis-ha cannot manage the group and so reads no server. */
import { BackgroundTask } from "../../model/background-task.ts";
import type { PodFact } from "../../model/facts.ts";
import { messageOf } from "../act/context.ts";
import type { GroupOptions } from "./source.ts";

const LOOK_MS = 10_000;

export class StillServing {
  readonly #options: Pick<GroupOptions, "source" | "log" | "group">;
  readonly #search = new BackgroundTask();
  #pod: string | undefined;

  constructor(options: Pick<GroupOptions, "source" | "log" | "group">) {
    this.#options = options;
  }

  /** undefined: there is none, or the search has not ended yet */
  get pod(): string | undefined {
    return this.#pod;
  }

  /** Call it in each round of a group that is halted. */
  look(pods: readonly PodFact[]): void {
    const { source, log, group } = this.#options;
    const hadMaster = source.masterService(source.masterServiceName())?.record !== undefined;
    if (hadMaster || pods.length === 0) this.#pod = undefined;
    else if (this.#search.isDue(LOOK_MS))
      this.#search.start(
        async () => {
          const outsiders = await source.outsiders(AbortSignal.timeout(LOOK_MS));
          this.#pod = outsiders.pods.find(({ terminating }) => !terminating)?.pod;
        },
        (error) => log.debug({ ...group, err: messageOf(error) }, "un-injected pods of the workload could not be listed"),
      );
  }
}
