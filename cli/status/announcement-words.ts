/** Says how a group changes its master, and why. Pure. */
import type { Announcement } from "../../model/servers/announcement.ts";

const WAY = {
  hello: "a new master is announced with a hello message",
  commands: "a new master is announced with SENTINEL FAILOVER",
  sentinel: "Sentinel chooses a new master",
} as const satisfies Record<Announcement["by"], string>;

export const announcementText = ({ by, why }: Announcement): string => `${WAY[by] ?? by}, because ${why}`;
