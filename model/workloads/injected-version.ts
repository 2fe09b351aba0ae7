/** The version of redis-ha that gave a pod its scripts and containers. The pod keeps them until it is replaced. */
import type { KubeObject } from "../../kube/types.ts";
import { MARK } from "../names.ts";

/** Whoever can edit a pod can write the mark, so only a short version counts. */
const VERSION_IN_MARK = /^\{\s*"version":\s*"([\w.+-]{1,64})"/;

export const injectedVersionOf = ({ metadata }: KubeObject): string | undefined =>
  VERSION_IN_MARK.exec(metadata?.annotations?.[MARK.status] ?? "")?.[1];

export const compareVersions = (a: string, b: string): number => a.localeCompare(b, "en", { numeric: true });
