import { afterEach, describe, expect, onTestFinished, test, vi } from "vitest";
import { withIdleTime } from "../../../cli/archive/archive-command.ts";
import { memberToCopy } from "../../../cli/archive/backup-command.ts";
import { exportPod } from "../../../cli/archive/export-pod.ts";
import { type Group, groupOf, readerOf } from "../../../cli/archive/group.ts";
import { renderReport } from "../../../cli/archive/render-report.ts";
import { requestAndFollow } from "../../../cli/archive/request.ts";
import { filePlan, receiverOf, requireIdle } from "../../../cli/archive/restore-plan.ts";
import { iso, readMoment } from "../../../cli/archive/time.ts";
import { PLAIN } from "../../../cli/terminal.ts";
import { PATH } from "../../../kube/paths.ts";
import type { Pod, Service } from "../../../kube/types.ts";
import { LABEL, MARK, REQUEST } from "../../../model/names.ts";
import { recorder } from "../../page/group-view.ts";
import { startFakeApi } from "../kube/fake-api.ts";
import { injected, NOW, redisPod } from "../webhook/support.ts";

describe("a time, typed in Berlin at 2026-11-22T12:00:00Z", () => {
  afterEach(() => vi.unstubAllEnvs());
  const read = (text: string): string => {
    vi.stubEnv("TZ", "Europe/Berlin");
    return iso(readMoment(text, NOW) as number);
  };

  test.each([
    ["10m", "2026-11-22T11:50:00Z"],
    ["1h30m", "2026-11-22T10:30:00Z"],
    ["2 days ago", "2026-11-20T12:00:00Z"],
    ["1.5h", "2026-11-22T10:30:00Z"],
    ["1w", "2026-11-15T12:00:00Z"],
    ["1772366400", "2026-03-01T12:00:00Z"],
    ["@1772366400.25\n", "2026-03-01T12:00:00.250Z"],
    ["1772366400123", "2026-03-01T12:00:00.123Z"],
    ["9:30", "2026-11-22T08:30:00Z"],
    ["yesterday 14:30", "2026-11-21T13:30:00Z"],
    ["Yesterday 0:30 +13", "2026-11-21T11:30:00Z"],
    ["09:30 utc", "2026-11-22T09:30:00Z"],
    ["2026-07-01", "2026-06-30T22:00:00Z"],
    ["2026-07-01 14:30:05", "2026-07-01T12:30:05Z"],
    ["2026-07-01 14:30:05 -0330", "2026-07-01T18:00:05Z"],
    ["2026-07-01T14:30:05.123456789Z", "2026-07-01T14:30:05.123Z"],
  ])("%s is %s", (text, time) => expect(read(text)).toBe(time));

  test.each([
    "",
    "10",
    "1M",
    "20260301",
    "1.h",
    "5ms",
    "1/2/2026",
    "2026-02-30",
    "25:00",
    "yesterday utc",
    "9:30+99",
    "2026-03-29 02:30",
    "99999999999d",
  ])("%j is refused", (text) => expect(() => read(text)).toThrow("is not a time"));

  test("yesterday needs a time", () => expect(() => read("yesterday")).toThrow('as in "yesterday 14:30", or use 1d'));

  test("the future and the doubled hour are refused", () => {
    expect(() => read("14:00")).toThrow("in the future");
    expect(() => read("2026-10-25 02:30")).toThrow("2026-10-25T00:30:00Z or 2026-10-25T01:30:00Z");
  });
});

const ARCHIVED = { archive: "s3://backups/shop", "archive-secret": "store", tls: "secret:tls", users: "separate" };

function pod(name: string, isReady = true, annotations = {}): Pod {
  const { metadata, spec } = injected(redisPod({ cluster: "cache", ...annotations }, { serviceAccountName: "own" })) as Pod;
  return {
    metadata: { name, namespace: "shop", labels: { ...metadata?.labels, [LABEL.instance]: name } },
    spec,
    status: {
      conditions: [{ type: "Ready", status: isReady ? "True" : "False" }],
      containerStatuses: spec?.containers.map(({ name }) => ({ name, state: { running: {} } })),
    },
  } as Pod;
}

const service = (annotations = {}): Service => ({
  metadata: { name: "cache-master", namespace: "shop", uid: "u", labels: { [LABEL.cluster]: "cache" }, annotations },
  spec: { selector: { [LABEL.instance]: "master" } },
});
const group = (pods: Pod[], annotations = {}): Group =>
  groupOf({ namespace: "shop", cluster: "cache" }, pods, [service(annotations)]);
const at = (step: string, id = "old"): object => ({
  [MARK.restoration]: JSON.stringify({ id, step, source: "archive", request: "latest" }),
});

test("a backup comes from a replica in sync, or else from the master, and never from half a restore", () => {
  expect(memberToCopy(group([pod("master"), pod("copying", false), pod("replica")])).name).toBe("replica");
  expect(memberToCopy(group([pod("copying", false), pod("master")])).name).toBe("master");
  expect(() => memberToCopy(group([pod("replica")], at("playing")))).toThrow("being restored");
  expect(() => memberToCopy(group([]))).toThrow("no Redis pod");
});

test("a file goes to a replica, and the plan says whether the present data is lost", () => {
  const plan = (one: Group, status?: Parameters<typeof filePlan>[4]): string =>
    filePlan(one, receiverOf(one), "f", { bytes: 1, sha256: "", format: "" }, status).join("\n");
  expect(plan(group([pod("master"), pod("b")]))).toMatch(/pod b, which gets an ephemeral.*present data is lost\./s);
  expect(plan(group([pod("master")]))).toContain("also if the loading fails");
  const [archived, archive] = [group([pod("b"), pod("c", true, ARCHIVED)]), { location: "", stage: "streaming" } as const];
  expect(plan(archived, { master: "b", archive })).toMatch(/pod c\..*stays restorable/s);
  expect(plan(archived, { master: "b", archive: { ...archive, error: "full" } })).toMatch(/then lost.*redis-ha backup/);
  expect(plan(archived, { master: undefined, archive })).toMatch(/then lost.*copy the files/);
});

test("a second restore is refused, unless the first has ended or halted the group", () => {
  const check = (annotations: object) => () => requireIdle(group([], annotations), NOW);
  for (const busy of [at("checking"), at("undoing"), { [REQUEST.restore]: "latest" }]) expect(check(busy)).toThrow("--cancel");
  expect(check(at("following"))).toThrow("redis-ha promote");
  for (const idle of [at("failed"), { ...at("undoing"), [MARK.halted]: "why" }]) expect(check(idle)).not.toThrow();
});

test("the temporary pod has the group's identity and store, but not its labels, passwords or certificate", () => {
  const archived = group([pod("b", true, ARCHIVED)]);
  const made = exportPod(archived, readerOf(archived), [], 60) as Pod;
  expect(made.metadata?.labels).toEqual({ "redis-ha.io/backup-of": "cache" });
  expect(made.spec).toMatchObject({ serviceAccountName: "own", activeDeadlineSeconds: 60, restartPolicy: "Never" });
  expect(made.spec?.containers[0]).toMatchObject({ image: "redis:7", securityContext: { runAsNonRoot: true, runAsUser: 999 } });
  expect(made.spec?.volumes?.map(({ name }) => name)).toEqual(["redis-ha", "redis-ha-archive-secret"]);
  expect(JSON.stringify(made)).not.toMatch(/password|tls/i);
  expect(() => readerOf(group([pod("b")]))).toThrow("has no archive");
});

describe("a request", () => {
  const path = PATH.services("shop", "cache-master");
  /** The handlers' stand-in replaces the Service's annotations by `answer` at the command's first look. */
  async function ask(answer: object | undefined, timeout = 60) {
    const api = await startFakeApi();
    onTestFinished(() => api.close());
    api.put(path, service(at("done")));
    api.fault = ({ method }) => {
      if (method === "GET" && answer !== undefined) api.put(path, service(answer));
      return false;
    };
    const target = { kube: api.kube, namespace: "shop", system: "sys" };
    const outcome = await requestAndFollow(target, group([]), { key: REQUEST.restore, value: "latest" }, { timeout }).catch(
      String,
    );
    return { outcome, request: api.objects.get(path)?.metadata?.annotations?.[REQUEST.restore] ?? undefined };
  }

  test("that nobody takes is withdrawn, and an earlier outcome is not mistaken for its own", async () => {
    expect(await ask(undefined, 0)).toEqual({ outcome: expect.stringContaining("nothing was changed"), request: undefined });
  });

  test("ends with its outcome, with a halt, or when it is dropped", async () => {
    expect((await ask(at("failed", "new"))).outcome).toMatchObject({ id: "new", step: "failed" });
    expect((await ask({ ...at("undoing", "new"), [MARK.halted]: "why" })).outcome).toContain("is halted: why");
    expect((await ask(at("playing"))).outcome).toContain("another came first");
  });
});

test("the report lists periods and gaps in order, and calls only a whole archive verified", () => {
  const report = { ...recorder(NOW).archive, location: "s3://b", objects: 3, histories: [], verified: true };
  const text = (problems: string[]): string => renderReport("shop/cache", { ...report, problems }, PLAIN, NOW).join("\n");
  expect(text([])).toMatch(/until 2026-11-22T12:00:00Z.*restorable .*gap .* 5 h.*restorable .*verified/s);
  expect(text(["x is cut"])).toMatch(/damaged: x is cut\n.*--accept-loss.*$/);
});

test("the recorder's word extends the last period, but not over damage or a gap", () => {
  const until = (from: number, problems: string[]): unknown =>
    withIdleTime({ restorableUntil: 5, periods: [{ from: 1, until: 5 }], problems }, { from, until: 9 }).restorableUntil;
  expect([until(1, []), until(1, ["x is cut"]), until(7, [])]).toEqual([9, 5, 5]);
});
