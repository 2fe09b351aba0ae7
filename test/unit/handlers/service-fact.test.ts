import fc from "fast-check";
import { expect, test } from "vitest";
import { recordOfAddress } from "../../../handlers/act/marks.ts";
import { serviceFact } from "../../../handlers/observe/services/service-fact.ts";
import type { Service } from "../../../kube/types.ts";
import { read } from "../../../model/limits/schema.ts";
import { MASTER_RECORD } from "../../../model/status/master-record.ts";

const RECORD = {
  pod: "a",
  uid: "u",
  instance: "i",
  ip: "10.0.0.1",
  epoch: 7,
  since: "2026-01-01T00:00:00Z",
  reason: "FailedOver",
};

function service(annotations: Record<string, string>): Service {
  return {
    metadata: { name: "cache-master", uid: "s", resourceVersion: "12", annotations },
    spec: { selector: { "redis-ha.io/instance": "i" } },
  };
}

test("reads the annotations of the master Service, and leaves out their invalid parts", () => {
  const older = { ...RECORD, pod: "b", epoch: 6, volume: "data-0", replid: "h" };
  const fact = serviceFact(
    service({
      "redis-ha.io/master": JSON.stringify(RECORD),
      "redis-ha.io/history": JSON.stringify([older, { pod: "half" }]),
      "redis-ha.io/halted": "HaltedDataMissing: x",
      "redis-ha.io/handover": "b",
      "redis-ha.io/original-selector": '{"app":"cache","n":7}',
    }),
  );
  expect(fact).toEqual({
    name: "cache-master",
    uid: "s",
    resourceVersion: "12",
    type: "ClusterIP",
    selector: { "redis-ha.io/instance": "i" },
    publishNotReady: false,
    record: RECORD,
    history: [older],
    originalSelector: { app: "cache" },
    halted: "HaltedDataMissing: x",
    requests: { handover: "b" },
  });
});

test("the last program besides redis-ha that wrote the selector is named by its field manager", () => {
  const entry = (manager: string, time: string, spec: object) => ({ manager, time, fieldsV1: { "f:spec": spec } });
  const managedFields = [
    entry("helm", "2026-01-01T00:00:01Z", { "f:selector": {} }),
    entry("kubectl-patch\n\u001b[2J", "2026-01-01T00:00:02Z", { "f:selector": {} }),
    entry("redis-ha", "2026-01-01T00:00:03Z", { "f:selector": {} }),
    entry("kubectl-edit", "2026-01-01T00:00:04Z", { "f:ports": {} }),
  ];
  const writerOf = (fields: object[]): string | undefined =>
    serviceFact({ ...service({}), metadata: { ...service({}).metadata, managedFields: fields } })?.selectorWriter;
  expect(writerOf(managedFields)).toBe("kubectl-patch???2J");
  expect(writerOf(managedFields.slice(2))).toBeUndefined();
  expect(writerOf([entry("x".repeat(128), "", { "f:selector": {} })])).toHaveLength(60);
});

test("an original selector with thousands of labels is not kept", () => {
  const selector = JSON.stringify(Object.fromEntries(Array.from({ length: 2000 }, (_, at) => [`k${at}`, ""])));
  expect(serviceFact(service({ "redis-ha.io/original-selector": selector }))?.originalSelector).toBeUndefined();
});

test("a new Service has no records", () => {
  const fact = serviceFact({ metadata: { name: "cache-master", uid: "s", resourceVersion: "1" } });
  expect(fact).toMatchObject({ selector: {}, record: undefined, history: [], halted: undefined, requests: {} });
});

test.each(["", "{", "null", "[]", "7", '"text"', "{}", JSON.stringify({ ...RECORD, epoch: "7" })])(
  "a record that reads %j counts as absent",
  (text) => {
    expect(serviceFact(service({ "redis-ha.io/master": text, "redis-ha.io/history": text }))).toMatchObject({
      record: undefined,
      history: [],
    });
  },
);

test.each([
  ["since", "x"],
  ["since", "yesterday 7"],
  ["since", "2026-13-01T00:00:00Z"],
  ["reason", "\u001b]0;owned\u0007"],
  ["reason", "failed over"],
  ["pod", "a\u001b[2J"],
  ["pod", "a; id"],
  ["volume", "../a"],
  ["ip", "10.0.0.1\n"],
])("a record with an invalid %s (%j) is ignored; if only the volume is invalid, only the volume is ignored", (field, text) => {
  const record = read(MASTER_RECORD, { ...RECORD, [field]: text });
  if (field === "volume") expect(record).toEqual(RECORD);
  else expect(record).toBeUndefined();
});

test.each(["10.0.0.1", "fd00::1"])("a restored record of the master %s, whose pod is gone, can be read", (ip) => {
  const record = recordOfAddress(ip, RECORD.epoch, RECORD.since);
  expect(read(MASTER_RECORD, record)).toEqual(record);
});

test("a record with a reason of a newer version counts", () => {
  expect(read(MASTER_RECORD, { ...RECORD, reason: "MovedToAnotherZone" })).toMatchObject({ reason: "MovedToAnotherZone" });
});

test("no value in an annotation causes an exception, and each record has an epoch", () => {
  fc.assert(
    fc.property(fc.oneof(fc.anything(), fc.record({ pod: fc.anything(), uid: fc.anything(), epoch: fc.anything() })), (value) => {
      const record = read(MASTER_RECORD, value);
      if (record !== undefined) expect(typeof record.epoch).toBe("number");
    }),
  );
});

test("requests and the reason of a halt are shortened, so that a tenant cannot inflate the status of all groups", () => {
  const text = "\u0001".repeat(30_000);
  const fact = serviceFact(service({ "redis-ha.io/handover": text, "redis-ha.io/promote": text, "redis-ha.io/halted": text }));
  expect(JSON.stringify(fact).length).toBeLessThan(8000);
});

test("of a long history only the newest records are read", () => {
  expect(serviceFact(service({ "redis-ha.io/history": JSON.stringify(Array(200).fill(RECORD)) }))?.history).toHaveLength(20);
});

test("a master record of many kilobytes counts as absent", () => {
  const long = JSON.stringify({ ...RECORD, more: "x".repeat(5000) });
  expect(serviceFact(service({ "redis-ha.io/master": long }))?.record).toBeUndefined();
});
