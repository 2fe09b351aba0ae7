/** Adds Sentinel to a pod as a native sidecar. With the role `sentinel`, the user's own container runs Sentinel. */
import { INJECTED, SENTINEL_PORT } from "../../model/names.ts";
import { field, type JsonObject, strings } from "../json.ts";
import { groupEnv, injectEnv } from "./env.ts";
import type { Patch } from "./patch.ts";
import { aliveProbe } from "./probes.ts";
import { END_OF_LOG } from "./redis-container.ts";
import { injectedResources } from "./resources.ts";
import { sentinelSecurity } from "./security.ts";
import { containsScript, type PodView } from "./view.ts";
import { injectMounts, sentinelMounts } from "./volumes.ts";

/** The timing of the readiness probe of a pod with the role sentinel. */
export const SENTINEL_PROBE_TIMES = { periodSeconds: 5, timeoutSeconds: 2, failureThreshold: 3 } as const;

/**
 * The sidecar starts before the server and ends after it, so the sentinel can vote while the server shuts down.
 * The sidecar has no probes. A startup probe would delay the server until the handlers assign the sentinel's ID.
 * A liveness probe would not help: a sentinel without a quorum is healthy and needs no restart.
 */
export function sentinelSidecar(view: PodView): JsonObject {
  const { pod, target, context } = view;
  const pullPolicy = field(target.object, "imagePullPolicy");
  return {
    name: INJECTED.sentinelContainer,
    // The server's image includes Sentinel, so the node needs no additional image.
    image: field(target.object, "image") ?? "",
    ...(pullPolicy === undefined ? {} : { imagePullPolicy: pullPolicy }),
    restartPolicy: "Always",
    command: [INJECTED.sentinelCommand],
    ports: [{ name: "redis-sentinel", containerPort: SENTINEL_PORT, protocol: "TCP" }],
    env: groupEnv(view),
    resources: injectedResources(pod, context.config.sentinelResources, view.settings.injectedResources),
    securityContext: sentinelSecurity(view),
    volumeMounts: sentinelMounts(view),
    terminationMessagePolicy: END_OF_LOG,
  };
}

/**
 * For a pod with the role sentinel: makes the user's container run docker/boot/sentinel. The container keeps its
 * resources, security context and image.
 */
export function injectSentinelRole(view: PodView, patch: Patch, warnings: string[]): void {
  const { object, index } = view.target;
  const path = ["spec", "containers", index];
  if (!containsScript(object, INJECTED.sentinelCommand)) {
    const [command, args] = [strings(field(object, "command")), strings(field(object, "args"))];
    if (command !== undefined || args !== undefined) {
      warnings.push(`container "${shortName(object)}": its command is replaced, since the role is sentinel`);
    }
    patch.set(path, object, "command", [INJECTED.sentinelCommand]);
    if (args !== undefined) patch.remove([...path, "args"]);
  }
  injectEnv(view, patch, object, path, groupEnv(view));
  injectMounts(patch, object, path, sentinelMounts(view));
  if ((field(object, "readinessProbe") ?? null) === null) {
    // Only checks that the sentinel listens. A probe of one pod must not depend on the quorum.
    patch.set(path, object, "readinessProbe", {
      ...(view.settings.tlsSecret === undefined ? { tcpSocket: { port: SENTINEL_PORT } } : aliveProbe(SENTINEL_PORT)),
      ...SENTINEL_PROBE_TIMES,
    });
  }
}

function shortName(container: JsonObject): string {
  return String(field(container, "name") ?? "").slice(0, 40);
}
