/** Advice for a group that admits somebody whom its owner has shut out. */
import { shell } from "../text/shell.ts";
import { change, say } from "./advice.ts";
import { type AdvisedServer, onServer } from "./servers.ts";

export const ON_ACCESS = {
  denyConfigGet: change(
    (master: AdvisedServer, user: string) =>
      say`take that command away, also in your configuration: ${onServer(master, shell`acl setuser ${user} ${"-config|get"}`)}`,
  ),
};
