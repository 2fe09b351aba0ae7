/**
 * Brings the objects that a group owns to their desired state (docs/design/kubernetes.md). Each round says which changes are needed.
 * They are written in the background, so that no round waits for them.
 */

import { steadyNow } from "../../../model/clock.ts";
import { messageOf } from "../../../model/text/error.ts";
import type { OwnedChange } from "../../decide/objects/change.ts";
import { BackgroundTask } from "../../limits/background-task.ts";
import type { GroupOptions } from "../../observe/source.ts";
import type { GroupNotifier } from "../notifier.ts";
import { writeChange } from "./write.ts";

export class Reconciler {
  readonly #options: GroupOptions;
  readonly #notifier: GroupNotifier;
  /**
   * The objects that need a change, by name, with the start of the debounce wait (`OwnedChange.steadyMs`). Each write
   * restarts that wait. The change itself is not stored, because no memory budget would count its patch.
   */
  readonly #needs = new Map<string, number>();
  /** the writes that are running or backing off, by the name of their object */
  readonly #writes = new Map<string, BackgroundTask>();

  constructor(options: GroupOptions, notifier: GroupNotifier) {
    this.#options = options;
    this.#notifier = notifier;
  }

  /**
   * Starts the writes that are due. Does nothing if this replica of the handlers does not hold the Lease.
   * @param changes all changes that are needed now; undefined if they are not known in this round
   */
  keep(changes: readonly OwnedChange[] | undefined): void {
    if (changes === undefined || !this.#options.source.leading()) return;
    const now = steadyNow();
    for (const name of this.#needs.keys()) {
      if (changes.some((one) => one.name === name)) continue;
      this.#needs.delete(name);
      // A Service that could not be moved stays a risk, even if it need not move now.
      this.#options.failedWrites?.forget((write) => write.name === name && write.purpose !== "route");
    }
    for (const [name, task] of this.#writes) if (task.isFree) this.#writes.delete(name);
    for (const change of changes) {
      const { name, steadyMs = 0 } = change;
      const since = this.#needs.get(name) ?? now;
      const isDue = now >= since + steadyMs && !this.#writes.has(name);
      this.#needs.set(name, isDue ? now : since);
      if (isDue) this.#write(change);
    }
  }

  #write(change: OwnedChange): void {
    const { name, pace, done } = change;
    const task = new BackgroundTask();
    this.#writes.set(name, task);
    const write = async (): Promise<void> => {
      // Assume a failure, so that its back-off counts from the start of the write.
      task.backOff.begin(pace.failed);
      const isWritten = await writeChange(this.#options, change);
      task.backOff.begin(isWritten ? pace.done : pace.conflict);
      if (isWritten && done !== undefined) this.#notifier.report(done.reason, done.message);
    };
    task.start(write, (error) => this.#failed(change, messageOf(error)));
  }

  #failed({ kind, name, pace }: OwnedChange, why: string): void {
    this.#notifier.logFailure(`${kind} ${name} could not be written; tried again in ${pace.failed / 1000} s`, { err: why });
  }
}
