/** The steps of the journeys that one application takes in CI, and a second one before a release. */
import {
  ADOPTION,
  BAD_RELEASE,
  CRASH,
  drainOf,
  HANDLERS_RESTART,
  LEAVING,
  MASTER_DELETED,
  NEW_IMAGE,
  NEW_PASSWORD,
  PASSWORD_ROLLBACK,
  PLAIN,
  POWER_FAILURE,
  RESTART,
  RESTORE,
  SAME_FILE,
  SWITCHOVER,
} from "./steps.ts";
import { READ_SERVICES } from "./tool-steps.ts";

export const STEPS = {
  releases: [PLAIN, ADOPTION, SAME_FILE, BAD_RELEASE, NEW_IMAGE, NEW_PASSWORD, PASSWORD_ROLLBACK, CRASH, LEAVING],
  memory: [PLAIN, ADOPTION, SWITCHOVER, RESTART, MASTER_DELETED, CRASH, RESTORE, LEAVING],
  nodes: [PLAIN, ADOPTION, READ_SERVICES, HANDLERS_RESTART, SWITCHOVER, POWER_FAILURE, drainOf("node-2"), CRASH],
};
