/** Expands the lines about passwords and users. A password's name stands for its hash. */
import type { PodFact } from "../../model/facts.ts";
import type { Login, PasswordChange } from "../../model/users/passwords.ts";
import type { GivenUsers, Users } from "../../model/users/separate-users.ts";
import { type Lines, ms, START, Words } from "./words.ts";

function serversOf(lines: Lines) {
  return Object.entries(lines).map(([key, line]) => {
    const [pod = "", part] = key.split("/");
    return { server: { pod, uid: `uid-${pod}`, part: part as Login["part"] }, words: new Words(line ?? "") };
  });
}

export function passwordChangeOf(line: string | null | undefined, lines: Lines): PasswordChange | undefined {
  if (line == null) return undefined;
  const words = new Words(line);
  const [wanted = "", ...others] = words.plain.filter((word) => word !== "unread");
  const all = serversOf(lines);
  const logins = all
    .filter((one) => !one.words.plain.includes("silent"))
    .map(({ server, words: of }): Login => {
      const startedWith = of.text("started") ?? of.plain[0];
      const uses = of.text("uses") ?? (server.part === "redis" ? startedWith : undefined);
      return { ...server, accepts: of.plain, startedWith, uses, hasOwnUser: false, userDecides: false };
    });
  const servers = words.plain.includes("unread") ? undefined : { logins, complete: logins.length === all.length };
  const workloads = [{ namespace: "shop", kind: "deployment", name: "cache" }] as const;
  return {
    wanted,
    others,
    inUse: words.text("in-use") ?? wanted,
    servers,
    secret: { name: "login", key: "password" },
    workloads,
  };
}

export function givenUsersOf(lines: Lines, pods: readonly PodFact[]): GivenUsers[] | undefined {
  const given = serversOf(lines).map(({ server, words }): GivenUsers => {
    const [last, ...marks] = words.plain;
    const users = last === "failed" ? undefined : (last as Users);
    const lastTry = { users, at: START + ms(words.text("at") ?? "0"), isOlderThanLink: marks.includes("restarted") };
    return {
      ...server,
      startedSeparate: pods.find(({ name }) => name === server.pod)?.settings.users !== undefined,
      isConnected: !marks.includes("away"),
      lastTry: last === "nothing" ? undefined : lastTry,
      mustLogInAgain: marks.includes("locked-out"),
    };
  });
  return given.length === 0 ? undefined : given;
}
