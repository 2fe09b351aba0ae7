/** Follows the advice for a roll-out whose new pod does not start (test/advice/README.md). */
import type { Advice } from "../../model/advice/advice.ts";
import { ADVICE } from "../../model/advice/catalogue.ts";
import { CLAIM_SPEC } from "../adoption-table.ts";
import { type Cache, type Manifest, ON_CLAIMS, onVolume, REDIS_7 } from "../advice/cache.ts";
import { follow, followByHand } from "../advice/follow.ts";
import { untilAdvised, untilPrinted } from "../advice/printed.ts";
import { sideBySide } from "../advice/rows.ts";

/** Starts a group, and rolls a faulty manifest out. Without `mend`, the user corrects that manifest. */
const followAfter =
  (advice: Advice, faulty: Manifest, mend = (cache: Cache): Promise<unknown> => cache.apply({})) =>
  async (cache: Cache): Promise<void> => {
    await cache.start();
    await cache.apply(faulty);
    await followByHand(advice, cache.events, () => mend(cache));
    await cache.untilRolledOut(1);
    await cache.expectMended(advice);
  };

const mounting = (source: object): Manifest => ({
  pod: { volumes: [{ name: "more", ...source }] },
  server: { volumeMounts: [{ name: "more", mountPath: "/more" }] },
});
const WRONG_IMAGE = { server: { image: `${REDIS_7}.99`, imagePullPolicy: "Never" } };

sideBySide("a stalled roll-out", 14, {
  image: followAfter(ADVICE.correctImage(), WRONG_IMAGE),
  requests: followAfter(ADVICE.makeRoomOnNodes(), { server: { resources: { requests: { cpu: "900" } } } }),
  nodeSelector: followAfter(ADVICE.provideFittingNode(), { pod: { nodeSelector: { disk: "absent" } } }),
  gate: followAfter(ADVICE.removeSchedulingGates(), { pod: { schedulingGates: [{ name: "example.com/never" }] } }),
  probe: followAfter(ADVICE.correctProbe(), { server: { readinessProbe: { tcpSocket: { port: 6380 } } } }),
  volume: followAfter(ADVICE.correctVolume(), mounting({ hostPath: { path: "/absent", type: "Directory" } })),
  securityContext: followAfter(ADVICE.correctContainer(), {
    sidecar: { name: "helper", securityContext: { runAsNonRoot: true, runAsUser: 0 } },
  }),
  account: followAfter(ADVICE.changeTemplateOrRule(), { pod: { serviceAccountName: "absent" } }, (cache) =>
    cache.apply({ pod: { serviceAccountName: "default" } }),
  ),
  ConfigMap: followAfter(ADVICE.provideSecretOrConfigMap(), mounting({ configMap: { name: "late" } }), (cache) =>
    cache.kubectl("create", "configmap", "late"),
  ),

  async claim(cache) {
    await cache.apply(onVolume({ persistentVolumeClaim: { claimName: "late" } }));
    await followByHand(ADVICE.provideClaim(), cache.events, () =>
      cache.applyObject("v1", "PersistentVolumeClaim", "late", CLAIM_SPEC),
    );
    await cache.untilPods(1);
    await cache.fill();
  },

  async quota(cache) {
    await cache.applyObject("v1", "ResourceQuota", "pods", { hard: { pods: "1" } });
    await cache.start();
    await cache.change("rollout restart");
    await followByHand(ADVICE.raiseQuota(), cache.events, () =>
      cache.applyObject("v1", "ResourceQuota", "pods", { hard: { pods: "2" } }),
    );
    await cache.untilRolledOut(1);
    await cache.expectMended(ADVICE.raiseQuota());
  },

  async "one pod for each node"(cache) {
    const apart = { topologyKey: "kubernetes.io/hostname", labelSelector: { matchLabels: { app: "cache" } } };
    const nodes = (await cache.kubectl("get", "nodes", "-o", "name")).split("\n").length;
    await cache.start(
      { pod: { affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [apart] } } } },
      nodes,
    );
    await cache.change("rollout restart");
    await follow(ADVICE.endOldPodFirst(cache.workload), cache.events);
    await cache.untilRolledOut(nodes);
    await cache.expectMended(ADVICE.endOldPodFirst(cache.workload));
  },

  async "a refused start in a StatefulSet"(space) {
    const cache = space.other("statefulset");
    await cache.start({}, 2);
    await cache.apply({ server: { args: ["--maxmemory", "plenty"] }, spec: { replicas: 2 } });
    await untilPrinted(cache.events, "StartRefused");
    await cache.apply({ spec: { replicas: 2 } });
    await follow(ADVICE.replaceWaitingPod(cache.namespace, "cache-1"), cache.events);
    await cache.untilRolledOut(2);
    await cache.expectMended(ADVICE.replaceWaitingPod(cache.namespace, "cache-1"));
  },

  async "the image of a StatefulSet"(space) {
    const cache = space.other("statefulset");
    await cache.start({}, 2);
    await cache.apply({ ...WRONG_IMAGE, spec: { replicas: 2 } });
    await followByHand(ADVICE.correctImage(), cache.events, () => cache.apply({ spec: { replicas: 2 } }));
    await follow(ADVICE.replaceWaitingPod(cache.namespace, "cache-1"), cache.events);
    await cache.untilRolledOut(2);
    await cache.expectMended(ADVICE.correctImage());
  },

  async "a volume on a node that takes no more pods"(space) {
    const cache = space.other("statefulset");
    const pods = await cache.start(ON_CLAIMS, 2);
    // A stand-in for a retired node, which the other rows still use.
    const retired = { key: "metadata.name", operator: "NotIn", values: [pods[1]?.spec?.nodeName] };
    const nodeAffinity = { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [{ matchFields: [retired] }] } };
    const updateStrategy = { rollingUpdate: { partition: 1 } };
    await cache.apply({
      ...ON_CLAIMS,
      spec: { ...ON_CLAIMS.spec, replicas: 2, updateStrategy },
      pod: { affinity: { nodeAffinity } },
    });
    await follow(ADVICE.replaceVolume(cache.group, "data-cache-1", "cache-1"), cache.events);
    await cache.untilRolledOut(2);
    await cache.expectMended(ADVICE.replaceVolume(cache.group, "data-cache-1", "cache-1"));
  },

  async "a LimitRange that refuses all pods of a StatefulSet"(space) {
    const cache = space.other("statefulset");
    await cache.applyObject("v1", "LimitRange", "least", { limits: [{ type: "Container", min: { cpu: "150m" } }] });
    await cache.apply({});
    await untilPrinted(cache.events, "Stalled");
    await untilAdvised(cache.namespace, "setInjectedResources");
    await follow(ADVICE.setInjectedResources(cache.workload, "cpu=150m"), cache.events);
    await cache.untilPods(1);
    await cache.fill();
  },
});
