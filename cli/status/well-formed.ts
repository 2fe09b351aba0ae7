/**
 * Validates the group status that a handlers pod sends, because a compromised pod can send any JSON. The schema covers
 * the fields that commands read for every group.
 */
import { Compile } from "typebox/schema";
import { MAX_NAME_LENGTH } from "../../model/names.ts";
import type { GroupStatus } from "../../model/status/status.ts";

const text = { type: "string" };
/** The length is limited, because one very long name would widen every row of a printed table. */
const name = { ...text, maxLength: MAX_NAME_LENGTH };
/** Allows null, because JSON.stringify turns NaN and Infinity into null. */
const number = { type: ["number", "null"] };
const list = (items: object): object => ({ type: "array", items });
const object = (required: object, optional: object = {}): object => ({
  type: "object",
  required: Object.keys(required),
  properties: { ...required, ...optional },
});

const memory = object({ usedBytes: number }, { limitBytes: number, maxmemoryBytes: number });
const server = object(
  { state: name },
  {
    since: number,
    role: name,
    linkDownMs: number,
    offset: number,
    keys: number,
    lagBytes: number,
    names: text,
    memory,
    version: name,
    savesOutsideVolume: name,
    configuredMaxmemoryBytes: number,
  },
);
const guard = object({ state: name, connected: number, peers: number, pauses: number });
const steps = list(object({ step: text, ms: number }));
/** A Date cannot hold a larger time. */
const time = { type: "number", minimum: 0, maximum: 8.64e15 };
const work = { progress: object({ done: number }, { total: number }), error: text };
const archive = object(
  { location: text },
  { recorder: name, stage: name, restorableUntil: time, bytes: number, gaps: list({}), ...work },
);
const restore = object(
  { step: name, source: name, pod: text, since: time },
  { location: text, time, lastWriteAt: time, message: text, ...work },
);
const survival = object({ risks: list(object({ kind: name, level: name, message: text, help: text }, { name })) });
const GROUP = Compile(
  object(
    {
      namespace: name,
      cluster: name,
      state: name,
      leading: { type: "boolean" },
      redis: object({ all: number, attached: number }),
      sentinels: object({ up: number, all: number, needed: number }),
      notes: list(object({ reason: text, message: text })),
      service: object({ name }, { leadsTo: name, outside: text }),
      requests: { type: "object", additionalProperties: text },
      members: list(
        object(
          { pod: name, restarts: number },
          {
            node: name,
            volume: name,
            zone: name,
            mesh: name,
            otherGroup: text,
            obstacle: name,
            killed: name,
            redis: server,
            sentinel: server,
            guard,
          },
        ),
      ),
      changes: list(object({ kind: name, cause: text, startedAt: text, from: text, to: text, outcome: text, steps })),
      candidates: list(object({ pod: name })),
    },
    {
      readAt: number,
      master: name,
      since: text,
      halted: text,
      stillServing: name,
      warnings: list(name),
      successors: list(name),
      unreached: object({ pod: name }, { mesh: name }),
      archive,
      restore,
      survival,
      announcement: object({ by: name, why: text }),
      runTime: object({ settings: list(text), users: list(text) }),
      writes: object({ accepted: { type: "boolean" } }, { cause: name, message: text, help: text }),
      passing: object({ waitsFor: text }, { lateMaster: name }),
      work: list(object({ pod: name, phase: name }, { percent: number, secondsLeft: number })),
      intended: object({ condition: name, progress: text }),
      record: object({ pod: text, since: text, reason: name }),
    },
  ),
);

export const isWellFormed = (group: GroupStatus): boolean => GROUP.Check(group);
