/** What each release has stored opens whole. test/stored/record.ts has made the files by running that release's code. */
import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { serviceFact } from "../../handlers/observe/services/service-fact.ts";
import { passwordsOn } from "../../handlers/secrets/kept-passwords.ts";
import { PasswordCopy } from "../../handlers/secrets/password-copy.ts";
import { readPassword } from "../../handlers/secrets/password-secret.ts";
import { recordIn } from "../../handlers/secrets/user-record-text.ts";
import type { Kube } from "../../kube/client.ts";
import { PATH } from "../../kube/paths.ts";
import type { Secret } from "../../kube/types.ts";
import { ANNOTATION, LABEL, MARK, POOL, PREFIX, REQUEST, SECRET_KEY, secretName } from "../../model/names.ts";
import { parseBootReport } from "../../model/servers/boot-report.ts";
import { packTimelines, unpackTimelines } from "../../model/status/timeline.ts";
import { poolOf } from "../../model/volumes/pool.ts";
import { claims, KEY, PASSWORD, POOL_RECORD, type Snapshot, type StoredState, USERS } from "../stored/stored-state.ts";

/** The table in CONTRIBUTING.md: each version, and its commit. */
const VERSIONS = [
  ...readFileSync(new URL("../../CONTRIBUTING.md", import.meta.url), "utf8").matchAll(
    /^\| a group's state, version (\d+).*\| (\w{8}) \|$/gm,
  ),
].map(([, version, commit]) => ({ version: Number(version), commit }));

const kubeWith = (secrets: readonly Secret[]): Kube =>
  ({
    get: async (path: string) => secrets.find(({ metadata }) => PATH.secrets(metadata?.namespace, metadata?.name) === path),
  }) as Kube;

/** Checks that the annotation `key` of the Service is read without a loss. */
async function expectWhole({ service, secrets }: Snapshot, key: string, text: string): Promise<void> {
  const fact = serviceFact(service);
  const asJson = {
    [MARK.master]: fact?.record,
    [MARK.history]: fact?.history,
    [MARK.originalSelector]: fact?.originalSelector,
    [MARK.tuning]: fact?.tuning ?? [],
    [MARK.joined]: Object.fromEntries(fact?.joined ?? []),
  };
  const asText = {
    [MARK.halted]: fact?.halted,
    [MARK.timelines]: packTimelines(unpackTimelines(text)),
    [REQUEST.handover]: fact?.requests.handover,
    [REQUEST.promote]: fact?.requests.promote,
    [REQUEST.restore]: fact?.requests.restore,
  };
  if (key in asJson) expect(asJson[key], key).toEqual(JSON.parse(text));
  else if (key === MARK.restoration) expect(fact?.restoration).toEqual(meaningOf(JSON.parse(text)));
  else if (key === MARK.passwords) {
    const group = { namespace: "default", cluster: service.metadata?.labels?.[LABEL.cluster] ?? "" };
    const password = await readPassword(kubeWith(secrets), group, { name: secretName(group.cluster), key: SECRET_KEY });
    expect(await passwordsOn(kubeWith(secrets), group, service)).toContain(password);
  } else expect(asText[key], key).toBe(text);
}

/** A later step of a restore still carries the fields of "playing", where they mean nothing. */
function meaningOf(stored: Record<string, unknown>): object {
  const { phase: _phase, mustFlush: _mustFlush, kept, played, ...common } = stored;
  if (stored.step === "playing") return stored;
  if (stored.step === "following") return { ...common, played: played ?? kept };
  return stored.step === "undoing" ? { ...common, kept } : common;
}

test("the versions are numbered without a gap", () => {
  expect(VERSIONS.length).toBeGreaterThanOrEqual(9);
  expect(VERSIONS.map(({ version }) => version)).toEqual(VERSIONS.map((_, index) => index + 1));
});

describe.each(VERSIONS)("the state of version $version", ({ version, commit }) => {
  const state: StoredState = JSON.parse(readFileSync(new URL(`../stored/${version}.json`, import.meta.url), "utf8"));

  test("is from the commit in CONTRIBUTING.md", () => {
    expect(state.commit).toBe(commit);
  });

  test("the annotations of the master Service, with the Secrets of the password and the key", async () => {
    const read = new Set<string>();
    for (const snapshot of state.snapshots)
      for (const [key, text] of Object.entries(snapshot.service.metadata?.annotations ?? {})) {
        if (!key.startsWith(PREFIX) || key === ANNOTATION.cluster) continue;
        await expectWhole(snapshot, key, text);
        read.add(key);
      }
    const expected = [MARK.master, MARK.history, MARK.timelines, ...(version >= 2 ? [MARK.passwords] : [])];
    expect([...read]).toEqual(expect.arrayContaining(expected));
  });

  test("the boot report", () => {
    const report = parseBootReport(state.bootReport);
    expect(report).toMatchObject({ podUid: "uid-2", rdbBytes: 105, aofBytes: 0, appendonly: false, serveStaleData: true });
    expect(state.bootReport).toContain(`boot=${report?.bootedAt} rdb=${report?.rdbModifiedAt}:`);
    if (version >= 2) expect(report).toMatchObject({ holdsKeys: true, priority: 7, configuration: "979ed519ce72" });
    if (version >= 5) expect(report).toMatchObject({ hasConfigFile: false, named: "d845b6ef", declaredUsers: "" });
    if (version >= 6) expect(report).toMatchObject({ maxmemory: 64 * 1024 * 1024 });
  });

  if (version >= 4) {
    test("the record of a pool", () => {
      expect(poolOf("data", claims({ [POOL.record]: state.poolRecord ?? "" })).record).toMatchObject(POOL_RECORD);
    });

    test("the copy of a container's password", async () => {
      const options = { kube: kubeWith([state.passwordCopy ?? {}]), group: { namespace: "default", cluster: "cache" } };
      const copy = new PasswordCopy(options as never, {} as never);
      expect(await copy.read()).toEqual({ password: PASSWORD, where: "the pod template" });
    });
  }

  if (version >= 6)
    test("the record of the users", () => {
      expect(recordIn(state.userRecord ?? "", KEY)).toEqual({ ...USERS, isLoaded: true });
    });
});
