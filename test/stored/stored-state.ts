/** The content of the files VERSION.json, and the inputs from which record.ts has made them. */
import type { PersistentVolumeClaim, Secret, Service } from "../../kube/types.ts";
import type { UserRecord } from "../../model/users/user-record.ts";

/** A Service that the release's handlers have written in its simulator, with the Secrets of that moment. */
export interface Snapshot {
  readonly service: Service;
  readonly secrets: readonly Secret[];
}

/** A field is absent if the release did not have that record yet. */
export interface StoredState {
  readonly commit: string;
  readonly snapshots: readonly Snapshot[];
  /** of a real server that has started from a snapshot with one key */
  readonly bootReport: string;
  readonly userRecord?: string;
  readonly poolRecord?: string;
  readonly passwordCopy?: Secret;
}

export const PASSWORD = "in-the-arguments";
export const KEY = Buffer.alloc(32, 7);

const origin = { createdAt: 1000, bootedAt: 2000, revision: "r1", configuration: "c1" };
const declared = { rules: "on ~app:* +get", version: "7.2", line: "l1", origin, isCertain: true };
const change = { rules: "on ~app:* +get +set", version: "7.2", isLoginOnly: false, after: 3000 };
const server = { runId: "run", rules: new Map([["app", declared.rules]]), atStart: new Map([["gone", undefined]]) };

export const USERS: UserRecord = {
  users: new Map([["app", { declared, former: ["l0"], change }]]),
  servers: new Map([["uid-1", { ...server, isStartCertain: true }]]),
  master: "uid-1",
  isSaved: true,
};

export const POOL_RECORD = { current: ["data-1-redis-ha", "data"], used: ["data-1-redis-ha"], offer: "data" };

export const claims = (annotations: Record<string, string> = {}): PersistentVolumeClaim[] => [
  { metadata: { name: "data", uid: "uid-0" } },
  { metadata: { name: "data-1-redis-ha", uid: "uid-1", annotations } },
];
