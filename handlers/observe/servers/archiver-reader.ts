/** Keeps the last status of a pod's archiver. It asks in the background, so that no archiver can delay a round. */
import { type ArchiverStatus, type Order, orderCommand, parseArchiverInfo } from "../../../model/archive/archiver.ts";
import { sizeOf } from "../../../model/limits/size.ts";
import { ARCHIVING } from "../../../model/timing.ts";
import { parseAndChargeCpu } from "../../limits/cpu-budget.ts";
import { Link, type LinkOptions } from "../../redis/link.ts";

/** What is worth a round at once. Offsets and times change all the time. */
const stages = (status: ArchiverStatus | undefined): string | undefined =>
  status && [status.recording?.stage, status.replay?.id, status.replay?.stage].join();

export class ArchiverReader {
  readonly #link: Link;
  readonly #podUid: string;
  #status: ArchiverStatus | undefined;
  #isAsking = false;

  constructor(podUid: string, options: LinkOptions) {
    this.#podUid = podUid;
    this.#link = new Link(options);
  }

  /** Undefined while the archiver does not answer. */
  get status(): ArchiverStatus | undefined {
    return this.#link.state === "up" ? this.#status : undefined;
  }

  /** Asks for a new status. An answer with another stage starts a round. */
  refresh(): void {
    if (this.#isAsking) return;
    this.#isAsking = true;
    const ended = (): void => {
      this.#isAsking = false;
    };
    this.#ask([]).then(ended, ended);
  }

  /** Returns the error, if the archiver has not taken the order. */
  async order(order: Order): Promise<Error | undefined> {
    const [answer] = await this.#ask([orderCommand(order)]);
    return answer instanceof Error ? answer : undefined;
  }

  close(): void {
    this.#link.close();
  }

  async #ask(commands: readonly (readonly string[])[]): Promise<unknown[]> {
    const link = this.#link;
    const answers = await link.all([...commands, ["INFO"]], ARCHIVING.answerMs);
    const status = parseAndChargeCpu(link.options.cpu, () => parseArchiverInfo(answers.at(-1)));
    const before = stages(this.#status);
    this.#status = status?.podUid === this.#podUid && link.reserveFacts("archiver", sizeOf(status)) ? status : undefined;
    if (stages(this.#status) !== before && !link.isClosed) link.options.onChange();
    return answers;
  }
}
