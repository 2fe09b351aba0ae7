/** Converts the reply to ACL LOG. Pure. */
import type { RefusedLogin } from "../../../model/servers/client-errors.ts";
import { copyOf } from "../../../model/text/short.ts";
import { LOGINS } from "../../../model/timing.ts";

const MAX_ENTRIES = 10;
export const ACL_LOG: readonly string[] = ["ACL", "LOG", String(MAX_ENTRIES)];

/** The address in a line of CLIENT LIST, without its port. An IPv6 address has brackets there. */
export const addressIn = (client: string): string | undefined =>
  / addr=\[?([\da-fA-F.:]{1,45}?)\]?:\d+ /.exec(client.slice(0, 200))?.[1];

/** Redis adds up the refusals of one user, and keeps the last client. The user's name is left out: it may be a password. */
export function refusedLoginsIn(reply: unknown, wallTime: number): RefusedLogin[] {
  const entries = Array.isArray(reply) ? reply.slice(0, MAX_ENTRIES).filter((entry) => Array.isArray(entry)) : [];
  return entries.flatMap((entry: readonly unknown[]) => {
    const field = (name: string): string => String(entry.find((_, at) => at % 2 === 1 && entry[at - 1] === name));
    const [count, ageMs] = [Number(field("count")), Number(field("age-seconds")) * 1000];
    const address = addressIn(field("client-info"));
    const isRecent = field("reason") === "auth" && count >= 1 && ageMs >= 0 && ageMs < LOGINS.reportedMs;
    return isRecent && address !== undefined ? [{ address: copyOf(address), count, last: wallTime - ageMs }] : [];
  });
}
