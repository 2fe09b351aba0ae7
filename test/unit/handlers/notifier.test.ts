/** Tests when a group's notices are reported, and which replica of the handlers writes them as Events. */
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { GroupNotifier } from "../../../handlers/act/notifier.ts";
import type { GroupOptions } from "../../../handlers/observe/source.ts";
import { REASON } from "../../../model/reasons.ts";
import type { Occurrence } from "../../../report/report.ts";

const SERVICE = { apiVersion: "v1", kind: "Service", name: "cache-master" };
const HALTED = { reason: REASON.HaltedDataMissing, message: "no server has data" };
const WAITING = { reason: REASON.WaitingForPods, message: "no redis answers yet" };

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

function newNotifier(objects = [SERVICE]) {
  const said: Occurrence[] = [];
  let leading = false;
  const source = { leading: () => leading, involved: () => objects };
  const options = {
    group: { namespace: "shop", cluster: "cache" },
    source,
    reporter: { report: (one: Occurrence) => said.push(one) },
  };
  const notifier = new GroupNotifier(options as unknown as GroupOptions);
  const lead = (isLeading = true): void => {
    leading = isLeading;
  };
  return {
    notifier,
    lead,
    said,
    events: () => said.flatMap(({ reason, involved = [] }) => (involved.length > 0 ? [reason] : [])),
  };
}

test("a warning from before the first leader becomes exactly one Event when there is a leader", () => {
  const { notifier, lead, said, events } = newNotifier();
  notifier.reportRound([HALTED, WAITING]);
  notifier.reportRound([HALTED, WAITING]);
  expect(events()).toEqual([]);
  lead();
  notifier.reportRound([HALTED, WAITING]);
  notifier.reportRound([HALTED, WAITING]);
  expect(events()).toEqual([HALTED.reason]);
  expect(said.map(({ reason }) => reason)).toEqual([HALTED.reason, WAITING.reason, HALTED.reason]);
});

test("a notice is reported once, again when its text changes, and again when it comes back", () => {
  const { notifier, lead, said } = newNotifier();
  lead();
  for (const notices of [[HALTED], [HALTED], [{ ...HALTED, message: "other" }], [], [HALTED]]) notifier.reportRound(notices);
  expect(said.map(({ message }) => message)).toEqual(["no server has data", "other", "no server has data"]);
});

test("of two notices with the same reason the last one counts, and is reported once", () => {
  const { notifier, lead, said } = newNotifier();
  lead();
  const two = [HALTED, { ...HALTED, message: "other" }];
  notifier.reportRound(two);
  notifier.reportRound(two);
  expect(said.map(({ message }) => message)).toEqual(["other"]);
});

test("notices about several subjects do not replace each other, and end one by one", () => {
  const { notifier, lead, said } = newNotifier();
  lead();
  const wrong = (name: string) =>
    notifier.raise({ reason: REASON.GroupCertificateUnusable, message: `Secret ${name} is wrong` }, name);
  wrong("a");
  wrong("b");
  notifier.reportRound([]);
  wrong("a");
  wrong("b");
  expect(said).toHaveLength(2);
  notifier.clear(REASON.GroupCertificateUnusable, "a");
  wrong("a");
  wrong("b");
  expect(said.map(({ message }) => message)).toEqual(["Secret a is wrong", "Secret b is wrong", "Secret a is wrong"]);
});

test("a replica that does not lead writes no Event for what every replica does or finds", () => {
  const { notifier, said, events } = newNotifier();
  notifier.reportRound([REASON.MasterDead, REASON.SelectorRepaired].map((reason) => ({ reason, message: "x" })));
  expect(events(), "notices").toEqual([REASON.SelectorRepaired]);
  notifier.report(REASON.MasterRouted, "x");
  notifier.report(REASON.FailedOver, "x");
  notifier.report(REASON.ConnectionsCut, "x");
  expect(events(), "acts").toEqual([REASON.SelectorRepaired, REASON.MasterRouted, REASON.FailedOver]);
  expect(said, "all are counted and in the log").toHaveLength(5);
});

test("only the newest subjects of a group are kept", () => {
  const { notifier, said } = newNotifier();
  for (let at = 0; at < 1000; at += 1) {
    notifier.raise(WAITING, `service-${at}`);
    vi.advanceTimersByTime(2000);
  }
  notifier.raise(WAITING, "service-999");
  expect(said).toHaveLength(1000);
  notifier.raise(WAITING, "service-0");
  expect(said).toHaveLength(1001);
});

test("a thousand reports with one reason are limited, and do not displace the report of a failover", () => {
  const { notifier, said } = newNotifier();
  for (let at = 0; at < 1000; at += 1) notifier.report(REASON.SettingRefused, `setting ${at}`);
  notifier.report(REASON.FailedOver, "x");
  expect(said).toHaveLength(101);
  expect(said.at(-1)?.reason).toBe(REASON.FailedOver);
});

test("a condition over the limit is reported in the next period", () => {
  const { notifier, said } = newNotifier();
  const round = (): void => {
    for (let at = 0; at < 150; at += 1) notifier.raise(WAITING, `service-${at}`);
  };
  round();
  expect(said).toHaveLength(100);
  vi.advanceTimersByTime(60_000);
  round();
  expect(said).toHaveLength(150);
});

test("of hundreds of owners only one gets an Event", () => {
  const { notifier, said } = newNotifier(Array(500).fill(SERVICE));
  notifier.report(REASON.FailedOver, "x");
  expect(said[0]?.involved).toHaveLength(1);
});

test("a long condition is shortened before it is kept", () => {
  const { notifier, said } = newNotifier();
  notifier.raise({ ...WAITING, message: "x".repeat(100_000) });
  expect(said[0]?.message).toHaveLength(4097);
});

test("only the leader shows a standing Warning, also one that came just after the Lease was lost", () => {
  const { notifier, lead } = newNotifier();
  const notice = { reason: REASON.UsersNotStored, message: "no answer in 5000 ms" };
  lead();
  notifier.raise(notice, "record");
  expect(notifier.shown).toEqual([notice]);
  lead(false);
  expect(notifier.shown).toEqual([]);
  notifier.raise({ ...notice, message: "connection refused" }, "record");
  expect(notifier.shown).toEqual([]);
});
