/** Tests when the handlers end a pause. The servers are stand-ins. */
import { globSync, readFileSync } from "node:fs";
import { afterEach, expect, test, vi } from "vitest";
import type { ActContext } from "../../../handlers/act/context.ts";
import { Pause, pauseState } from "../../../handlers/act/pause.ts";
import { decide } from "../../../handlers/decide/decide.ts";
import { LinkError } from "../../../handlers/redis/calls.ts";
import type { Link } from "../../../handlers/redis/link.ts";
import type { GroupFacts } from "../../../model/facts.ts";
import { freshMemory } from "../../../model/memory.ts";
import { TRANSFER } from "../../../model/timing.ts";
import { PAUSE_CASES, type PauseCase } from "../../pause-cases.ts";
import { expand } from "../../scenarios/expand.ts";
import { render } from "../../scenarios/render.ts";

const A = { ip: "10.0.0.1", port: 6379 };
const CALM: PauseCase = { sentinels: ["a 7", "a 7", "a 7"] };

const factsOf = ({ sentinels, isOwner, isReplica, mayHaveSuccessor }: PauseCase): GroupFacts =>
  expand({
    leading: isOwner ?? true,
    redis: { a: isReplica ? "replica b 500 lag=0" : "master 500 lag=0", b: "replica a 500" },
    pods: mayHaveSuccessor ? { a: "terminating" } : {},
    sentinels: Object.fromEntries(sentinels.map((line, at) => ["abcd"[at], line])),
    service: { selects: "a", record: "a epoch 7" },
  });

class Setup {
  /** what the servers answer now */
  now: PauseCase;
  tries = 0;
  isLost = false;
  onAsked: (uid: string) => void = () => undefined;
  readonly context: ActContext;
  readonly link = {
    all: async ([first]: readonly string[][]): Promise<unknown[]> => {
      if (first?.[0] === "ROLE") return [[this.now.isReplica ? "slave" : "master"]];
      if (first?.[1] === "UNPAUSE") this.tries += 1;
      return [this.isLost ? new LinkError("no answer") : "OK"];
    },
  } as unknown as Link;

  constructor(given: PauseCase) {
    this.now = given;
    const links = { redisLink: () => this.link, sentinelLink: (uid: string) => ({ all: async () => [this.#answer(uid)] }) };
    this.context = { facts: factsOf(given), links, leading: () => this.now.isOwner ?? true } as unknown as ActContext;
  }

  #answer(uid: string): unknown {
    this.onAsked(uid);
    const sentinel = factsOf(this.now).members.find(({ pod }) => pod.uid === uid)?.sentinel;
    if (sentinel?.state !== "up") return new LinkError("no answer");
    if (sentinel.master === undefined) return new Error("ERR No such master with that name");
    const { address, configEpoch, flags } = sentinel.master;
    return ["ip", address.ip, "port", "6379", "config-epoch", String(configEpoch), "flags", flags.join()];
  }

  pause(): Pause {
    return new Pause(this.context, this.link, A);
  }
}

afterEach(() => void vi.useRealTimers());

test.each(PAUSE_CASES)("the policy: %j", (given) => {
  const facts = factsOf(given);
  expect(decide(facts, freshMemory(facts.at)).actions.map(render).includes("unpause a")).toBe(given.stays === undefined);
});

// An action has completed or undone its own change, so it knows that there is no other successor.
test.each(PAUSE_CASES.filter((one) => !one.mayHaveSuccessor))("an action: %j", async (given) => {
  const setup = new Setup(given);
  expect([await setup.pause().end(), setup.tries]).toEqual(
    given.stays === undefined ? [{ outcome: "done" }, 1] : [{ outcome: "refused", why: expect.stringContaining(given.stays) }, 0],
  );
});

test("a late try does not end the next hold", async () => {
  const setup = new Setup(CALM);
  const late = setup.pause().end();
  await setup.pause().hold();
  expect([(await late).outcome, setup.tries, pauseState(setup.link)]).toEqual(["refused", 0, "possible"]);
});

test("an action tries once, and leaves the pause to the policy for as long as this process leads", async () => {
  vi.useFakeTimers();
  const setup = new Setup(CALM);
  setup.isLost = true;
  expect((await setup.pause().end()).outcome).toBe("failed");
  await vi.advanceTimersByTimeAsync(TRANSFER.pauseMs / 2);
  expect([setup.tries, pauseState(setup.link)]).toEqual([1, "abandoned"]);
  setup.now = { ...CALM, isOwner: false };
  expect(pauseState(setup.link)).toBe("possible");
});

test.each([
  ["a 7", 1],
  ["b 8", 0],
])("after the wait for a silent sentinel, the others are asked again and say %s", async (later, tries) => {
  vi.useFakeTimers();
  const setup = new Setup(CALM);
  setup.onAsked = (uid) => {
    if (uid !== "uid-c") return;
    vi.advanceTimersByTime(2 * TRANSFER.freshMs);
    setup.now = { sentinels: [later, later, "timeout"] };
  };
  await setup.pause().end();
  expect(setup.tries).toBe(tries);
});

test("one file of the handlers sends CLIENT UNPAUSE", () => {
  const senders = globSync("handlers/**/*.ts").filter((file) => readFileSync(file, "utf8").includes('"UNPAUSE"'));
  expect(senders).toEqual(["handlers/act/pause.ts"]);
});
