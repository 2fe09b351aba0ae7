/** This is apart from separate-users.ts, whose types the page reads without Node. */
import { createHash } from "node:crypto";

/** Derives the replica user's password with a one-way hash, so that it does not reveal the system user's password. */
export const replicaPassword = (systemPassword: string): string =>
  createHash("sha256").update(`replica ${systemPassword}`).digest("hex");
