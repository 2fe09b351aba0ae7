/** Waits until the sentinels of a group can detect a fault. A sentinel in TILT mode does not act on faults. */
import type { Expected, Group } from "../../../scripts/driver/group.ts";
import { waitUntil } from "../../../scripts/driver/wait.ts";

/** The total time limit for a group to become whole and for its sentinels to leave TILT mode, in ms. */
const SETTLED_MS = 120_000;

/**
 * Waits until the group is whole and no sentinel is in TILT mode. TILT mode ends 30 s after a sentinel's last stall.
 */
export async function untilSettled(group: Group, expected: Expected): Promise<void> {
  await waitUntil("a whole group, no sentinel in TILT", SETTLED_MS, async () => {
    await group.whole(expected);
    const tilted = await group.inTilt();
    if (tilted.length > 0) throw new Error(`in TILT: ${tilted.join(", ")}`);
  });
}
