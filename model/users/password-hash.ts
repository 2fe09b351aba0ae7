import { createHash } from "node:crypto";

/** A password in the form in which `ACL GETUSER` shows it. */
export const hashOf = (password: string): string => createHash("sha256").update(password).digest("hex");
