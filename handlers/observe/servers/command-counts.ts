/** Finds out from INFO commandstats whether clients have changed a server since its start. */
import { infoFields } from "./replies.ts";

export const COMMAND_COUNTS: readonly string[] = ["INFO", "commandstats"];

export interface RunTimeChanges {
  /** each of these is true if the server cannot prove the opposite */
  readonly settings: boolean;
  readonly users: boolean;
  readonly modules: boolean;
  /** ACL SAVE has certainly run */
  readonly usersSaved: boolean;
}

/**
 * Converts the reply to COMMAND_COUNTS.
 * @param ownSets how often redis-ha itself has run CONFIG SET
 */
export function runTimeChanges(reply: unknown, ownSets = 0): RunTimeChanges {
  const counts = infoFields(reply);
  const hasRun = (command: string): boolean => {
    const text = counts.get(`cmdstat_${command}`) ?? "";
    const count = (name: string): number => Number(new RegExp(`\\b${name}=(\\d+)`).exec(text)?.[1] ?? 0);
    return count("calls") > count("failed_calls") + (command === "config|set" ? ownSets : 0);
  };
  const isUnknown = counts.size === 0 || hasRun("config|resetstat");
  // Redis 6.2 does not count subcommands, so only there does the command itself have a count.
  const mayHaveRun = (command: string, ...subcommands: string[]): boolean =>
    isUnknown || hasRun(command) || subcommands.some((one) => hasRun(`${command}|${one}`));
  return {
    settings: mayHaveRun("config", "set"),
    users: mayHaveRun("acl", "setuser", "deluser", "setrole", "delrole", "load"),
    modules: mayHaveRun("module", "load", "loadex"),
    usersSaved: hasRun("acl|save"),
  };
}
