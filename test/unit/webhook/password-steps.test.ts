/** Tests the steps by which a running group gains or loses its password (webhook/workload/password-steps.ts). */
import { describe, expect, test } from "vitest";
import { ANNOTATION, AUTH_BEFORE, ENV } from "../../../model/names.ts";
import { at, objects, stringMap } from "../../../webhook/json.ts";
import { injectPod } from "../../../webhook/pod/pod.ts";
import { injectWorkload } from "../../../webhook/workload/workload.ts";
import { apply, contextAt, injected, workload } from "./support.ts";

const { auth, authOptional } = ANNOTATION;
const GROUP = { [ANNOTATION.cluster]: "cache" };
const NONE = { ...GROUP, [auth]: "none" };
const REQUIRED = { ...GROUP, [auth]: "generated" };
const OPTIONAL = { ...REQUIRED, [authOptional]: "true" };
const SERVER = { name: "redis", image: "redis:7" };

const ownOf = (one) => stringMap(at(one, "metadata", "annotations"));
const podsOf = (one) => ownOf(at(one, "spec", "template"));
const withStatus = (stored, updatedReplicas) => ({ ...stored, status: { replicas: 3, updatedReplicas, readyReplicas: 3 } });
const rolledOut = ({ stored }) => withStatus(stored, 3);
const rolling = ({ stored }) => withStatus(stored, 1);

function admit(old, next) {
  const context = { ...contextAt(), oldObject: old };
  const result = injectWorkload(next, context);
  if (result.errors.length > 0) return { ...result, stored: old };
  const stored = apply(next, result);
  expect(apply(stored, injectWorkload(stored, context)), "a second call").toEqual(stored);
  return { ...result, stored };
}

const created = (annotations, more = {}) => rolledOut(admit(undefined, workload({ annotations }, {}, more)));

/** As `kubectl annotate` and `kubectl apply` do it: the template and the other annotations stay. */
function annotate(old, changes) {
  const annotations = Object.fromEntries(Object.entries({ ...ownOf(old), ...changes }).filter(([, value]) => value !== null));
  return admit(old, { ...old, metadata: { name: "cache", annotations } });
}

/** As `kubectl rollout undo` does it. For a Deployment it also restores the annotations of that revision. */
const undo = (old, revision) =>
  admit(old, { ...old, ...(old.kind === "Deployment" && { metadata: revision.metadata }), spec: revision.spec });

const FIRST_STEP = { [auth]: "generated", [authOptional]: "true" };
const LAST_STEP = { [authOptional]: null };
const told = (text) => expect.arrayContaining([expect.stringContaining(text)]);

describe.each(["Deployment", "StatefulSet"])("%s", (kind) => {
  const open = created(NONE, { kind });
  const first = annotate(open, FIRST_STEP);
  const last = annotate(rolledOut(first), LAST_STEP);
  const back = annotate(rolledOut(last), { [authOptional]: "true" });

  test("each step is accepted, and says who gets in", () => {
    expect(first).toMatchObject({ errors: [], warnings: told("open to everybody") });
    expect(last).toMatchObject({ errors: [], warnings: told("lock out each client without the password") });
    expect(back).toMatchObject({ errors: [], warnings: told("OPENS the group") });
    const end = annotate(rolledOut(back), { [auth]: "none", ...LAST_STEP });
    expect(end).toMatchObject({ errors: [], warnings: told("no optional password any more") });
    expect([podsOf(last.stored), ownOf(last.stored), podsOf(end.stored)]).toEqual([REQUIRED, REQUIRED, NONE]);
  });

  test("a step that is left out is refused with the command of the one between", () => {
    const command = `annotate ${kind.toLowerCase()} cache`;
    expect(annotate(open, { [auth]: "secret:s/k" }).errors).toEqual(
      told(`${command} ${auth}=secret:s/k ${authOptional}=true --overwrite`),
    );
    // Only in its template can `rollout undo` take that step of a StatefulSet back.
    const opening =
      kind === "Deployment" ? `${command} ${authOptional}=true --overwrite` : `{"annotations":{"${authOptional}":"true"}}}}}`;
    expect(annotate(rolledOut(last), { [auth]: "none" }).errors).toEqual(told(opening));
  });

  test("during a rollout the next step waits, and the way back is open", () => {
    expect(annotate(rolling(first), LAST_STEP).errors).toEqual(told("rollout status"));
    expect(annotate(rolling(back), { [auth]: "none" }).errors).toEqual(told("rollout status"));
    expect(annotate(rolling(back), LAST_STEP).errors).toEqual([]);
    const other = annotate(rolling(first), { [ANNOTATION.quorum]: "2" });
    expect(annotate(rolling(other), LAST_STEP).errors, "after another change").toEqual(told("rollout status"));
  });

  test.each([rolling, rolledOut])("rollout undo takes a step back (%#)", (progress) => {
    const [ofFirst, ofLast] = [undo(progress(first), open), undo(progress(last), first.stored)];
    expect([ofFirst.errors, ofLast.errors]).toEqual([[], []]);
    expect([podsOf(ofFirst.stored)[auth], ownOf(ofFirst.stored)[AUTH_BEFORE]]).toEqual(["none", undefined]);
    expect([podsOf(ofLast.stored), ofLast.warnings]).toEqual([OPTIONAL, told("OPENS the group")]);
  });

  test("rollout undo locks a reopened Deployment, and says that a StatefulSet keeps its own annotation", () => {
    const { warnings } = undo(rolledOut(back), last.stored);
    expect(warnings).toEqual(told(kind === "Deployment" ? "lock out" : "stays open to everybody"));
  });

  test("the same file changes nothing, also if it replaces the workload", () => {
    expect(annotate(rolledOut(first), FIRST_STEP)).toMatchObject({ errors: [], warnings: [] });
    const replaced = admit(rolling(first), workload({ annotations: OPTIONAL }, {}, { kind }));
    expect([podsOf(replaced.stored), ownOf(replaced.stored)[AUTH_BEFORE]]).toEqual([OPTIONAL, "none"]);
  });

  test("a file without the annotations does not lock an open group", () => {
    expect(admit(rolledOut(first), workload({ annotations: GROUP }, {}, { kind })).errors).toEqual(told("would lock out"));
  });

  test("after a file has brought auth: none back, the last step says that the group stays open", () => {
    const reverted = annotate(rolledOut(first), { [auth]: "none" });
    expect(annotate(rolledOut(reverted), LAST_STEP)).toMatchObject({ errors: [], warnings: told("The group stays open") });
  });
});

test("a value in the pod template gets a command that changes it there", () => {
  const inTemplate = (annotations) => withStatus(workload({}, { annotations }), 3);
  expect(admit(inTemplate(NONE), inTemplate(REQUIRED)).errors).toEqual(
    told(`{"spec":{"template":{"metadata":{"annotations":{"${auth}"`),
  );
});

test("a stopped group takes any step, and hears that it will be locked", () => {
  const stopped = created(NONE, { spec: { replicas: 0 } });
  expect(annotate(stopped, { [auth]: "generated" })).toMatchObject({ errors: [], warnings: told("lock out") });
});

test.each([
  { [ANNOTATION.expose]: "NodePort" },
  { [ANNOTATION.users]: "separate" },
  { [ANNOTATION.masterName]: "mymaster" },
  { [auth]: "container" },
])("%o is refused while the password is optional", (more) => {
  expect(admit(undefined, workload({ annotations: { ...OPTIONAL, ...more } })).errors).toEqual(told(authOptional));
});

test("separate users do not come with the last step, and an adoption takes no step", () => {
  expect(annotate(created(OPTIONAL), { ...LAST_STEP, [ANNOTATION.users]: "separate" }).errors).toEqual(told("in one rollout"));
  expect(annotate(withStatus(workload({}), 3), OPTIONAL).errors).toEqual(told("set them after the rollout"));
});

describe("a pod", () => {
  const podWith = (annotations, ...containers) => ({ metadata: { annotations }, spec: { containers } });
  const warningsOf = (annotations, server, ...others) =>
    injectPod(podWith(annotations, { ...SERVER, ...server }, ...others), contextAt()).warnings;
  const probing = (text) => ({ readinessProbe: { exec: { command: ["sh", "-c", text] } } });
  const password = { name: "REDIS_PASSWORD", valueFrom: { secretKeyRef: { name: "cache-redis-ha", key: "password" } } };
  const exporter = (...env) => ({ name: "metrics", image: "oliver006/redis_exporter", env });

  test("gives an optional password only to programs that name the user", () => {
    const pod = injected(podWith({ ...OPTIONAL, [ANNOTATION.exporter]: "true" }, SERVER));
    const names = objects(at(pod, "spec", "containers")).map(({ object }) => objects(object.env).map((one) => one.object.name));
    expect(names[0]).toEqual(expect.arrayContaining([ENV.password, ENV.passwordOptional]));
    expect(names.flat().filter((name) => /CLI_AUTH|^REDIS_PASSWORD$/.test(String(name)))).toEqual([]);
  });

  test("hears of an exporter that the next step, or this one, would lock out", () => {
    expect(warningsOf(OPTIONAL, {}, exporter())).toEqual(told("will need REDIS_USER=default"));
    expect(warningsOf(REQUIRED, {}, exporter())).toEqual(told("needs the password"));
    expect(warningsOf(OPTIONAL, {}, exporter(password))).toEqual(told("set REDIS_USER=default"));
    expect(warningsOf(OPTIONAL, {}, exporter(password, { name: "REDIS_USER", value: "default" }))).toEqual([]);
  });

  test("hears of such a readiness probe, and not of one that works", () => {
    expect(warningsOf(OPTIONAL, probing("echo PING | nc localhost 6379 | grep PONG"))).toEqual(told("will get NOAUTH"));
    expect(warningsOf(OPTIONAL, probing("redis-cli -a $PW ping"))).toEqual(told("--user default"));
    for (const text of ["redis-cli ping", "redis-cli --user default -a $PW ping", "nc -z localhost 6379"])
      expect([...warningsOf(OPTIONAL, probing(text)), ...warningsOf(REQUIRED, probing(text))], text).toEqual([]);
  });
});
