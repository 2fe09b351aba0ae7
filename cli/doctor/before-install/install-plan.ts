/**
 * Lists the objects that an installation creates, the rights that it grants, and the rights needed to install. Pure.
 */
import type { Deployment, KubeObject } from "../../../kube/types.ts";
import { BOOT_IMAGE_VARIABLE, pluralOf } from "../../install/manifests.ts";

/** The attributes of an access review. */
export interface Right {
  readonly verb: string;
  readonly group: string;
  readonly resource: string;
  readonly namespace: string | undefined;
}

interface Rule {
  readonly verbs: readonly string[];
  readonly resources: readonly string[];
  readonly resourceNames?: readonly string[];
}

/** A rule that a ServiceAccount gets. Without a namespace, it applies to the whole cluster. */
export interface Grant extends Rule {
  readonly account: string;
  /**
   * Whether the rule applies only in namespaces that have a Redis group. The ServiceAccount binds the role in those
   * namespaces at runtime (docs/design/security.md).
   */
  readonly withGroups?: boolean;
  readonly namespace: string | undefined;
}

export interface InstallPlan {
  readonly objects: readonly { readonly kind: string; readonly name: string; readonly namespace: string | undefined }[];
  readonly images: readonly string[];
  readonly grants: readonly Grant[];
}

/** Any object, with the fields that roles and bindings have. */
interface Manifest extends KubeObject {
  readonly rules?: readonly Rule[];
  readonly roleRef?: { readonly kind: string; readonly name: string };
  readonly subjects?: readonly { readonly name: string }[];
}

/** The RBAC verbs that let users grant permissions that they do not hold themselves. */
export const GRANTING_VERBS: readonly string[] = ["escalate", "bind"];

/** Describes the installation of these objects. */
export function planOf(objects: readonly Manifest[]): InstallPlan {
  return {
    objects: objects.map(({ kind = "", metadata }) => ({ kind, name: metadata?.name ?? "", namespace: metadata?.namespace })),
    images: [...new Set(objects.flatMap(imagesOf))],
    grants: objects.flatMap((binding) => grantsOf(binding, objects)),
  };
}

function imagesOf(object: KubeObject): string[] {
  if (object.kind !== "Deployment") return [];
  return ((object as Deployment).spec?.template.spec?.containers ?? [])
    .flatMap(({ image, env }) => [image, env?.find(({ name }) => name === BOOT_IMAGE_VARIABLE)?.value])
    .filter((image) => image !== undefined);
}

function grantsOf({ roleRef, subjects = [], metadata }: Manifest, objects: readonly Manifest[]): Grant[] {
  const rulesOf = (kind?: string, name?: string): readonly Rule[] =>
    objects.find((role) => role.kind === kind && role.metadata?.name === name)?.rules ?? [];
  const bound = rulesOf(roleRef?.kind, roleRef?.name);
  const later = bound
    .flatMap(({ verbs, resourceNames = [] }) => (verbs.includes("bind") ? resourceNames : []))
    .flatMap((name) => rulesOf("ClusterRole", name).map((rule) => ({ ...rule, withGroups: true })));
  return subjects.flatMap(({ name }) =>
    [...bound, ...later].map((rule) => ({ account: name, namespace: metadata?.namespace, ...rule })),
  );
}

/** The rights with which a user can apply these objects. Server-side apply of a new object needs create and patch. */
export function rightsToInstall(objects: readonly Manifest[]): Right[] {
  const ofEachKind = new Map(objects.map((object) => [`${object.kind}/${object.metadata?.namespace}`, object]));
  return [...ofEachKind.values()].flatMap(({ apiVersion = "", kind = "", metadata, rules }) =>
    ["create", "patch", ...(rules === undefined ? [] : GRANTING_VERBS)].map((verb) => ({
      verb,
      group: apiVersion.split("/").at(-2) ?? "",
      resource: pluralOf(kind.toLowerCase()),
      namespace: metadata?.namespace,
    })),
  );
}
