/** Advice for a group that waits for a person's choice. */

import { shell } from "../shell.ts";
import { change, command, say } from "./advice.ts";

export const ON_RECOVERY = {
  promoteByHand: change(
    (group: string, pod: string) =>
      say`bring back missing pods, or choose a master: ${command(shell`redis-ha promote ${group} ${pod}`)} (it shows first what would be lost)`,
  ),
};
