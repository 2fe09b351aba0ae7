/** This is apart from separate-users.ts, whose types the page reads without Node. */
import { hashOf } from "./password-hash.ts";

/** Derives the replica user's password with a one-way hash, so that it does not reveal the system user's password. */
export const replicaPassword = (systemPassword: string): string => hashOf(`replica ${systemPassword}`);
