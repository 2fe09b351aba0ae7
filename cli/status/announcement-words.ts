/** Says how a group changes its master, and why. Pure. */
import type { Announcement } from "../../model/servers/announcement.ts";

const WAY = {
  hello: "normal: redis-ha announces a new master in a hello message and does not need the slower SENTINEL FAILOVER",
  commands: "redis-ha announces a new master with SENTINEL FAILOVER",
  sentinel: "Sentinel chooses a new master",
} as const satisfies Record<Announcement["by"], string>;

export const announcementText = ({ by, why }: Announcement): string => `${WAY[by] ?? by}, because ${why}`;
