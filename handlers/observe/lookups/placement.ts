/** Reads the facts of the policies `spread` and `original` in the background, so that no round waits for them. One serves all groups. */
import type { Kube } from "../../../kube/client.ts";
import { PATH } from "../../../kube/paths.ts";
import { withLabels } from "../../../kube/selector.ts";
import type { Pod } from "../../../kube/types.ts";
import { steadyNow } from "../../../model/clock.ts";
import type { Memory } from "../../../model/memory.ts";
import { DEPLOYMENT, handlersName, OWN_LABELS } from "../../../model/names.ts";
import { SPREAD } from "../../../model/timing.ts";
import { hasEnded } from "../../../model/workloads/job-pods.ts";
import type { Nodes } from "../../../model/workloads/nodes.ts";
import type { Move, MoveCheck, OwnPods, PlacementFacts } from "../../../model/workloads/survival.ts";
import { checkMoves } from "./check-moves.ts";

interface Options {
  readonly kube: Kube;
  /** the namespace of redis-ha */
  readonly namespace: string;
  readonly handlersFor?: string | undefined;
  readonly rebalance?: boolean | undefined;
}

export class Placement {
  readonly #options: Options;
  readonly #checks = new WeakMap<readonly Move[], { readonly check: MoveCheck | undefined; readonly until: number }>();
  /** One check runs at a time, because a node that returns concerns many groups. */
  #queue: Promise<void> = Promise.resolve();
  #own: PlacementFacts["own"];
  #ownUntil = 0;

  constructor(options: Options) {
    this.#options = options;
  }

  of(namespace: string, { spread, returnMoves }: Pick<Memory, "spread" | "returnMoves">): PlacementFacts {
    // After a failure the last answer stays. The watches report an API server that does not answer.
    if (steadyNow() >= this.#ownUntil) this.#readOwn().catch(() => undefined);
    return {
      rebalance: this.#options.rebalance === true,
      own: this.#own,
      check: this.#check(namespace, spread?.asked, spread?.nodes),
      returnCheck: this.#check(namespace, returnMoves, spread?.nodes),
    };
  }

  #check(namespace: string, asked: readonly Move[] | undefined, nodes: Nodes | undefined): MoveCheck | undefined {
    if (asked === undefined || nodes === undefined) return undefined;
    const known = this.#checks.get(asked);
    if (known !== undefined && steadyNow() < known.until) return known.check;
    // An old obstacle stays in the status meanwhile, but an old permission must not be used.
    const shown = known?.check !== undefined && "obstacle" in known.check ? known.check : undefined;
    this.#checks.set(asked, { check: shown, until: Number.POSITIVE_INFINITY });
    this.#queue = this.#queue.then(async () => {
      const check = await checkMoves(this.#options.kube, namespace, asked, nodes);
      this.#checks.set(asked, { check, until: steadyNow() + ("isPinned" in check ? SPREAD.pinnedMs : SPREAD.readMs) });
    });
    return shown;
  }

  async #readOwn(): Promise<void> {
    const { kube, namespace, handlersFor } = this.#options;
    this.#ownUntil = steadyNow() + SPREAD.readMs;
    const list = await kube.list<Pod>(PATH.pods(namespace), { query: withLabels(OWN_LABELS) });
    const [handlers, webhook] = [podsOf(handlersName(handlersFor), list.items), podsOf(DEPLOYMENT.webhook, list.items)];
    this.#own = { namespace, handlers, webhook };
  }
}

/** Names no node during a roll-out of the Deployment. */
function podsOf(deployment: string, all: readonly Pod[]): OwnPods {
  const replicaSet = ({ metadata }: Pod): string | undefined => metadata?.ownerReferences?.[0]?.name;
  const pods = all
    .filter((pod) => replicaSet(pod) === `${deployment}-${pod.metadata?.labels?.["pod-template-hash"]}`)
    .filter((pod) => !hasEnded(pod) && pod.metadata?.deletionTimestamp === undefined);
  return { deployment, nodes: new Set(pods.map(replicaSet)).size > 1 ? [] : pods.flatMap(({ spec }) => spec?.nodeName ?? []) };
}
