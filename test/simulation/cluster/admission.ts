/** A model of the rules of a platform team, such as a policy or a quota, that refuse one kind of the handlers' writes. */

export interface Write {
  readonly method: string;
  readonly plural: string;
  readonly sub: string | undefined;
  readonly hasSpec: boolean;
  readonly changesSelector: boolean;
}

export const WRITES = {
  services: ({ plural }) => plural === "services",
  "changes of a selector": ({ plural, method, changesSelector }) =>
    plural === "services" && method === "PATCH" && changesSelector,
  "annotations of a Service": ({ plural, method, hasSpec }) => plural === "services" && method === "PATCH" && !hasSpec,
  "new Services": ({ plural, method }) => plural === "services" && method === "POST",
  "marks of pods": ({ plural, sub }) => plural === "pods" && sub === "status",
  evictions: ({ sub }) => sub === "eviction",
  secrets: ({ plural }) => plural === "secrets",
  budgets: ({ plural }) => plural === "poddisruptionbudgets",
  scaling: ({ plural }) => plural === "deployments",
  "all but Leases": ({ plural }) => plural !== "leases",
} as const satisfies Record<string, (write: Write) => boolean>;

export type KindOfWrite = keyof typeof WRITES;

/** These keep a Service from moving to another master. */
export const STOP_THE_SERVICE: ReadonlySet<KindOfWrite> = new Set(["services", "changes of a selector", "all but Leases"]);

export const ANSWERS = {
  policy: {
    status: 422,
    reason: "Invalid",
    message: "ValidatingAdmissionPolicy 'team' denied request: the label team is required",
  },
  quota: { status: 403, reason: "Forbidden", message: "exceeded quota: team" },
  "webhook down": {
    status: 500,
    reason: "InternalError",
    message: 'failed calling webhook "team.example.org": connection refused',
  },
} as const;

export interface Rule {
  readonly write: KindOfWrite;
  readonly answer: keyof typeof ANSWERS;
}
