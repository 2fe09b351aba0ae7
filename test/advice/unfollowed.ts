/** The pieces of advice that change something, and that no test follows. */
import type { AdviceName } from "../../model/advice/catalogue.ts";

type Reasons = Readonly<Partial<Record<AdviceName, string>>>;

/** No test can follow these. Each entry says why. */
export const CANNOT_BE_FOLLOWED: Reasons = {};

/** A test could follow these, and none does yet. Each entry says what that test needs. */
export const NOT_YET_FOLLOWED: Reasons = {
  handOverToOlderVersion: "a canary that has become the master",
  useImageOfMaster: "a roll-out to an older version",
  startPodsInParallel: "an adopted StatefulSet",
};
