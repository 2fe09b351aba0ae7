import type { GroupFacts } from "../../../model/facts.ts";
import { DEFAULT_USER } from "../../../model/users/acl-users.ts";

/** Whether redis-ha sets this user in another way: by the annotation `users` or `users-from`. */
export function isManagedUser({ members, secretUsers }: Pick<GroupFacts, "members" | "secretUsers">, name: string): boolean {
  if (name === DEFAULT_USER) return members.some(({ pod }) => pod.settings.users !== undefined);
  return secretUsers?.names.has(name) === true;
}
