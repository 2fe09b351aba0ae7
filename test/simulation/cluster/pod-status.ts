/** Simulates how the kubelet reports a pod's status to the API server. */
import { IN_SYNC_GATE } from "../../../model/names.ts";
import type { Json } from "./api.ts";
import type { PodState, PodWorld } from "./pod-world.ts";

/** Why a pod never gets ready. With "crash", its main container ends at each start, and a sidecar sentinel runs. */
export type StartObstacle = "unschedulable" | "image" | "crash";

const SANDBOX = "PodReadyToStartContainers";
const WAITING = { name: "redis", ready: false, restartCount: 0 };
const STATUS_WITH: Readonly<Record<StartObstacle, Json>> = {
  unschedulable: { conditions: [{ type: "PodScheduled", status: "False", reason: "Unschedulable" }] },
  image: { containerStatuses: [{ ...WAITING, state: { waiting: { reason: "ImagePullBackOff" } } }] },
  crash: {
    phase: "Running",
    containerStatuses: [
      {
        ...WAITING,
        restartCount: 3,
        state: { waiting: { reason: "CrashLoopBackOff" } },
        lastState: { terminated: { exitCode: 1 } },
      },
    ],
  },
};

export class StatusReporter {
  readonly #shared: PodWorld;
  readonly #pod: PodState;
  readonly #statusVersion = { made: 0, written: 0 };

  constructor(shared: PodWorld, pod: PodState) {
    this.#shared = shared;
    this.#pod = pod;
  }

  /** Reports the address of the pod, its readiness and the state of its main container. */
  report(running: boolean, restarts: number): void {
    const ip = this.#pod.site?.ip;
    this.#write((status) => {
      const others = ((status.conditions as Json[] | undefined) ?? []).filter(({ type }) => type !== "Ready" && type !== SANDBOX);
      const synced =
        this.#pod.part.plain === true || others.some(({ type, status: value }) => type === IN_SYNC_GATE && value === "True");
      return {
        ...status,
        phase: "Running",
        ...(ip === undefined ? {} : { podIP: ip }),
        conditions: [...others, { type: "Ready", status: running && synced ? "True" : "False" }],
        containerStatuses: [
          {
            name: "redis",
            restartCount: restarts,
            state: running ? { running: {} } : { terminated: { exitCode: 137 } },
            lastState: restarts > 0 ? { terminated: { exitCode: 137 } } : {},
          },
        ],
      };
    });
  }

  reportObstacle(obstacle: StartObstacle): void {
    const ip = this.#pod.site?.ip;
    this.#write((status) => ({ ...status, ...(ip !== undefined && { podIP: ip }), ...STATUS_WITH[obstacle] }));
  }

  /** After a reboot, the status keeps the pod's former address until its containers run again. */
  reportNoSandbox(): void {
    this.#write((status) => ({
      ...status,
      conditions: [...((status.conditions as Json[] | undefined) ?? []), { type: SANDBOX, status: "False" }],
    }));
  }

  reportEnd(): void {
    this.#write((status) => ({ ...status, phase: "Succeeded" }));
  }

  /**
   * Writes the kubelet's part of the pod's status as soon as the node can reach the API server. An older status never
   * replaces a newer status (needsUpdate in the kubelet's status_manager.go).
   */
  #write(change: (status: Json) => Json, version = ++this.#statusVersion.made): void {
    const { world, network, api } = this.#shared;
    world.schedule(10 + world.random.next() * 200, () => {
      if (this.#pod.gone || version < this.#statusVersion.written) return;
      if (network.blocked(this.#pod.host, api.host) || api.state !== "well") {
        world.schedule(500, () => this.#write(change, version));
        return;
      }
      this.#statusVersion.written = version;
      const { object } = this.#pod;
      if (object !== undefined) api.put("pods", { ...object, status: change(object.status ?? {}) });
    });
  }
}
