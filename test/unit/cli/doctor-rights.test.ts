import { expect, test } from "vitest";
import { askRights } from "../../../cli/doctor/rights.ts";
import type { Target } from "../../../cli/target.ts";

interface Asked {
  readonly spec: {
    readonly user: string;
    readonly resourceAttributes: { readonly verb: string; readonly resource: string; readonly namespace?: string };
  };
}

/** An API server that answers SubjectAccessReviews. */
const target = (allows: (asked: Asked["spec"]["resourceAttributes"], user: string) => boolean): Target =>
  ({
    system: "redis-ha-system",
    kube: {
      create: async (_path: string, { spec }: Asked) => ({ status: { allowed: allows(spec.resourceAttributes, spec.user) } }),
    },
  }) as unknown as Target;

const isRead = ({ verb, resource }: { verb: string; resource: string }): boolean =>
  ["list", "watch"].includes(verb) || resource === "events";

test("rights in chosen namespaces are enough for the groups there", async () => {
  const seen = await askRights(
    target((asked) => isRead(asked) || asked.namespace === "shop"),
    ["shop"],
  );
  expect(seen.filter(({ allowed }) => !allowed)).toEqual([]);
});

test("a namespace with a group and without rights: doctor prints the command that grants them", async () => {
  const seen = await askRights(target(isRead), ["shop"]);
  const missing = seen.filter(({ allowed }) => !allowed);
  expect(missing.map(({ what }) => what)).toContain("create secrets in namespace shop");
  expect(new Set(missing.map(({ mend }) => mend))).toEqual(
    new Set([
      "kubectl -n shop create rolebinding redis-ha --clusterrole=redis-ha-groups --serviceaccount=redis-ha-system:redis-ha",
    ]),
  );
});

test("a role that lacks one right: doctor prints no RoleBinding, because only a new installation repairs the role", async () => {
  const seen = await askRights(
    target(({ verb, resource }) => !(verb === "create" && resource === "secrets")),
    ["shop"],
  );
  expect(seen.filter(({ allowed }) => !allowed)).toEqual([{ what: "create secrets in namespace shop", allowed: false }]);
});

test("a missing right of separate handlers is found, although the shared account has it", async () => {
  const lacking = target(({ resource }, user) => resource !== "events" || !user.endsWith(":redis-ha-handlers-shop"));
  const seen = await askRights(lacking, ["shop", "blog"], ["shop", "blog"]);
  expect(seen.filter(({ allowed }) => !allowed)).toEqual([{ what: "create events in namespace shop", allowed: false }]);
});
