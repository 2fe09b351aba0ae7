/** Tests password rotation. Between any two steps, a container may restart or the Secret may change again. */
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { type PasswordPlan, planPassword } from "../../../handlers/decide/users/password.ts";
import type { Login } from "../../../model/users/passwords.ts";

const login = (pod: string, more: Partial<Login> = {}): Login => ({
  pod,
  part: "redis",
  startedWith: "old",
  accepts: ["old"],
  uses: "old",
  hasOwnUser: false,
  userDecides: false,
  ...more,
});
const both = { accepts: ["old", "new"] };
const facts = { wanted: "new", others: ["old"], inUse: "old", complete: true, calm: true };
const stepTexts = ({ steps }: PasswordPlan): string[] =>
  steps.map((step) => `${step.login.pod} ${step.kind} ${"password" in step ? step.password : step.passwords.join()}`);

describe("the next steps", () => {
  test.each<[string, Login[], Partial<typeof facts>, string[]]>([
    ["first, all servers accept both passwords", [login("a"), login("b")], {}, ["a accept new", "b accept new"]],
    [
      "a restarted pod accepts the former password too",
      [login("a", { ...both, uses: "new" }), login("b", { startedWith: "new", accepts: ["new"], uses: "new" })],
      {},
      ["b accept old"],
    ],
    ["if all accept both, all use the new password", [login("a", both), login("b", { ...both, uses: "new" })], {}, ["a use new"]],
    ["no server uses the new password during a change of master", [login("a", both)], { calm: false }, []],
    ["no server uses the new password while a server is silent", [login("a", both)], { complete: false }, []],
    [
      "a container that started with the new password uses the former one while a server is silent",
      [login("a", { ...both, startedWith: "new", uses: undefined }), login("b", both)],
      { complete: false, calm: false },
      ["a use old"],
    ],
    ["the former password stays valid while a container has it", [login("a", { ...both, uses: "new" })], {}, []],
    [
      "when no container has the former password, it is refused",
      [login("a", { ...both, uses: "new", startedWith: "new" })],
      {},
      ["a refuse old"],
    ],
    [
      "a server that logs in as a user of redis-ha accepts the new password, and does not use it",
      [login("a", { hasOwnUser: true }), login("b", { ...both, hasOwnUser: true, uses: undefined })],
      {},
      ["a accept new"],
    ],
    [
      "a server that logs in as a user of redis-ha: the former password stays valid while a container has it",
      [login("a", { ...both, hasOwnUser: true })],
      {},
      [],
    ],
    [
      "a server that logs in as a user of redis-ha: the former password stays valid while a server is silent",
      [login("a", { ...both, hasOwnUser: true })],
      { complete: false, inUse: "new" },
      [],
    ],
    [
      "a server that logs in as a user of redis-ha: the former password is refused when no container has it",
      [login("a", { ...both, hasOwnUser: true, startedWith: "new" })],
      {},
      ["a refuse old"],
    ],
    [
      "the former password is not refused while a server is silent",
      [login("a", { ...both, uses: "new", startedWith: "new" })],
      { complete: false, inUse: "new" },
      [],
    ],
  ])("%s", (_, logins, more, wanted) => {
    expect(stepTexts(planPassword({ ...facts, ...more, logins }))).toEqual(wanted);
  });

  test("steps that wait for a master are marked as postponed, so that the next round plans them again", () => {
    expect(planPassword({ ...facts, logins: [login("a", both)], calm: false })).toMatchObject({ steps: [], postponed: true });
    expect(planPassword({ ...facts, logins: [login("a", { ...both, uses: "new" })], calm: false }).postponed).toBe(false);
  });

  test("while a server does not answer, the former password stays in use", () => {
    expect(planPassword({ ...facts, logins: [login("a", both)], complete: false }).inUse).toBe("old");
    expect(planPassword({ ...facts, logins: [login("a", both)] }).inUse).toBe("new");
  });

  test("if only silent servers may accept the former password, the others keep the new one", () => {
    const logins = [login("a", { startedWith: "new", accepts: ["new"], uses: "new" })];
    expect(planPassword({ ...facts, logins, complete: false })).toMatchObject({ inUse: "new", steps: [] });
    expect(planPassword({ ...facts, logins: [], complete: false }).inUse).toBe("old");
  });

  test.each([
    [undefined, ["a use new"]],
    ["old", ["a use new"]],
    ["new", []],
  ])("a sentinel with the password %s is not left locked out while a server is silent", (uses, wanted) => {
    const restarted = { startedWith: "new", accepts: ["new"] };
    const logins = [login("a", { ...restarted, part: "sentinel", uses }), login("b", { ...restarted, uses: "new" })];
    for (const inUse of ["old", "new"])
      expect(stepTexts(planPassword({ ...facts, logins, inUse, complete: false, calm: false }))).toEqual(wanted);
  });

  test.each([
    [undefined, true, ["a use new"]],
    ["old", true, ["a use new"]],
    ["new", true, []],
    [undefined, false, ["a use old"]],
  ])("a sentinel with the password %s logs in again to a restarted server (all answer: %s)", (uses, complete, wanted) => {
    const restarted = login("b", { ...both, startedWith: "new", uses: complete ? "new" : "old" });
    const logins = [login("a", { ...both, part: "sentinel", uses }), restarted];
    expect(stepTexts(planPassword({ ...facts, logins, complete, calm: false }))).toEqual(wanted);
  });

  test("a sentinel that no server has refused does not reconnect during a change of master", () => {
    const logins = [login("a", { ...both, part: "sentinel", uses: undefined }), login("b", both)];
    expect(planPassword({ ...facts, logins, calm: false })).toMatchObject({ steps: [], postponed: true });
  });

  test("if the user's own rules do not accept the new password, the former one stays in use", () => {
    const logins = [login("a", { userDecides: true }), login("b", { startedWith: "new", accepts: ["new", "old"], uses: "new" })];
    const plan = planPassword({ ...facts, logins });
    expect(plan.inUse).toBe("old");
    expect(plan.blockedBy.map(({ pod }) => pod)).toEqual(["a"]);
    expect(stepTexts(plan)).toEqual(["b use old"]);
  });

  test("once a pod has started with the new password in the user's own rules, the old pods accept it too", () => {
    const replaced = login("b", { userDecides: true, startedWith: "new", accepts: ["new"], uses: "new" });
    const plan = planPassword({ ...facts, logins: [login("a", { userDecides: true }), replaced] });
    expect([stepTexts(plan), plan.blockedBy]).toEqual([["a accept new"], []]);
    const next = planPassword({ ...facts, logins: [login("a", { ...both, userDecides: true }), replaced] });
    expect(stepTexts(next)).toEqual(["a use new"]);
  });
});

/** A simulated container. It gets the Secret's current password when it starts. */
type Container = { -readonly [Key in keyof Login]: Login[Key] };

const COMMANDS = fc.array(
  fc.oneof(
    { weight: 6, arbitrary: fc.record({ kind: fc.constant("steps" as const), most: fc.nat(8), silent: fc.nat(6) }) },
    { weight: 2, arbitrary: fc.record({ kind: fc.constant("restart" as const), which: fc.nat(5) }) },
    { weight: 1, arbitrary: fc.record({ kind: fc.constant("change" as const), to: fc.constantFrom("p1", "p2", "p3") }) },
  ),
  { maxLength: 40 },
);

test("restarts, silent servers and further changes of the Secret lock no container out, and in the end only the Secret's password is accepted", () => {
  fc.assert(
    fc.property(COMMANDS, (commands) => {
      let secret = "p1";
      // The former passwords survive a simulated crash, because redis-ha saves them before it changes any server.
      let others: string[] = [];
      const fresh = (pod: string): Container => ({ ...login(pod), startedWith: secret, accepts: [secret], uses: secret });
      const group = Array.from({ length: 6 }, (_, at) => fresh(`c${at}`));
      let inUse = secret;
      /**
       * @param mostSteps simulates a crash of redis-ha after this many steps of the plan
       * @param silent the index of a container that does not answer; the default, 6, means that all answer
       */
      const round = (mostSteps: number, silent = 6): number => {
        const logins = group.filter((_, at) => at !== silent);
        const plan = planPassword({ wanted: secret, others, inUse, logins, complete: silent === 6, calm: true });
        const acceptedByAll = (password: string): boolean => group.every(({ accepts }) => accepts.includes(password));
        if (acceptedByAll(inUse) && !acceptedByAll(plan.inUse)) throw new Error(`a container refuses ${plan.inUse}`);
        inUse = plan.inUse;
        for (const step of plan.steps.slice(0, mostSteps)) {
          const { login: of } = step;
          if (step.kind === "use") of.uses = step.password;
          else if (step.kind === "accept") of.accepts = [...of.accepts, ...step.passwords];
          else of.accepts = of.accepts.filter((one) => !step.passwords.includes(one));
        }
        others = others.filter((one) => !plan.over.includes(one));
        return plan.steps.length;
      };
      const settle = (): void => {
        for (let tries = 0; round(Number.POSITIVE_INFINITY) > 0; tries += 1) if (tries > 10) throw new Error("it never ends");
      };
      for (const command of commands) {
        if (command.kind === "steps") round(command.most, command.silent);
        else if (command.kind === "restart") group[command.which] = fresh(`c${command.which}`);
        else {
          others = [...new Set([secret, ...others])].filter((one) => one !== command.to);
          secret = command.to;
        }
        // Do not use `expect` here, because it is slow in a loop.
        const locked = group.filter(({ accepts, startedWith }) => !accepts.includes(startedWith ?? ""));
        if (locked.length > 0) throw new Error(`locked out: ${JSON.stringify(locked)}`);
      }
      settle();
      const inEnvironments = new Set(group.map(({ startedWith }) => startedWith ?? ""));
      expect(group.map(({ uses }) => uses)).toEqual(group.map(() => secret));
      expect(group.map(({ accepts }) => [...accepts].sort())).toEqual(
        group.map(() => [...new Set([secret, ...inEnvironments])].sort()),
      );
      for (const at of group.keys()) group[at] = fresh(`c${at}`);
      settle();
      expect(group.map(({ accepts }) => accepts)).toEqual(group.map(() => [secret]));
      expect(others).toEqual([]);
    }),
    { numRuns: 500 },
  );
});
