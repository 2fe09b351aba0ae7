/** Follows the advice about Secrets, Services, policies and halted groups (test/advice/README.md). */
import { expect } from "vitest";
import { ADVICE } from "../../model/advice/catalogue.ts";
import { ANNOTATION, LABEL, REDIS_PORT, REQUEST } from "../../model/names.ts";
import { IN_GROUP, type Manifest, nameOf, ON_CLAIMS } from "../advice/cache.ts";
import { follow, followByHand } from "../advice/follow.ts";
import { untilAdvised, untilPassed, untilPrinted } from "../advice/printed.ts";
import { sideBySide } from "../advice/rows.ts";
import { enforcePolicies } from "./lib/enforce-policies.ts";

const withPassword = (secret: string, cluster = "cache"): Manifest => ({
  annotations: { [ANNOTATION.cluster]: cluster, [ANNOTATION.auth]: `secret:${secret}/password` },
});

sideBySide("objects", 4, {
  async "a password that is missing, shared, and changed"(cache) {
    const { namespace } = cache;
    await cache.apply(withPassword("login"));
    const place = { name: "login", key: "password" };
    await follow(ADVICE.putPasswordBack(namespace, place, undefined, false), cache.events, { words: { PASSWORD: "first" } });
    await cache.untilPods(1);
    await cache.fill();

    await cache.other("deployment", "queue").rollOut(withPassword("login", "queue"));
    await followByHand(ADVICE.useOwnSecret(), cache.doctor, async () => {
      await cache.kubectl("create", "secret", "generic", "own", "--from-literal=password=second");
      await cache.rollOut(withPassword("own"));
    });
    await untilPassed(namespace, "password");

    await cache.kubectl("patch", "secret", "own", "-p", '{"stringData":{"password":"third"}}');
    await follow(ADVICE.endFormerPassword([cache.workload]), cache.status);
    await cache.untilRolledOut(1);
    await untilPassed(namespace, "password");
    await cache.untilReply(cache.service, "OK", "auth", "third");
    expect(await cache.exec("redis-cli", "auth", "second")).toContain("WRONGPASS");
    await cache.expectKeys();
  },

  async "three ways to choose the master of a halted group"(space) {
    const cache = space.other("statefulset");
    const { namespace } = cache;
    await cache.start({ ...ON_CLAIMS, annotations: { ...IN_GROUP, [ANNOTATION.recovery]: "manual" } });
    const halt = async (): Promise<string> => {
      await cache.kubectl("delete", "pod", "cache-0");
      return await untilPrinted(cache.status, "HaltedManualRecovery");
    };
    await follow(ADVICE.chooseMaster(namespace, "cache-master", "cache-0"), await halt());
    await cache.expectMended();
    await follow(ADVICE.promoteByHand(`${namespace}/cache`, "cache-0"), await halt(), { answer: "y" });
    await cache.expectMended();
    await halt();
    await cache.kubectl("annotate", "service", "cache-replicas", `${REQUEST.promote}=cache-0`);
    await follow(ADVICE.requestOnMasterService(namespace, "cache-master", `${REQUEST.promote}=cache-0`), cache.events);
    await cache.expectMended();
  },

  async "a NetworkPolicy that blocks the group"(cache) {
    const stopEnforcing = await enforcePolicies(cache.k8s);
    try {
      await cache.applyObject("networking.k8s.io/v1", "NetworkPolicy", "deny", { podSelector: {}, policyTypes: ["Ingress"] });
      await cache.apply({ spec: { replicas: 2 }, annotations: { ...IN_GROUP, [ANNOTATION.networkPolicy]: "none" } });
      const printed = await untilAdvised(cache.namespace, "addNetworkPolicy");
      await follow(ADVICE.addNetworkPolicy(JSON.parse(/echo '(.*?)'/.exec(printed)?.[1] ?? "")), printed);
      await cache.untilPods(2);
      await untilPassed(cache.namespace, "network", "group");
    } finally {
      await stopEnforcing();
    }
  },

  async "a foreign Service with the master Service's name"(cache) {
    await cache.applyObject("v1", "Service", "cache-master", { selector: { app: "former" }, ports: [{ port: REDIS_PORT }] });
    await cache.apply({});
    await follow(ADVICE.giveServiceToGroup(cache.group, "cache-master"), cache.events);
    await cache.untilPods(1);
    await cache.fill();
  },

  async "a pod that the webhook has missed"(cache) {
    const { namespace } = cache;
    const [member] = await cache.start();
    await cache.kubectl("label", "namespace", namespace, `${LABEL.injection}=disabled`);
    const missed = (await cache.scale(2)).find((pod) => nameOf(pod) !== nameOf(member));
    await cache.kubectl("label", "namespace", namespace, `${LABEL.injection}-`);
    await follow(ADVICE.replaceUninjectedPod(namespace, nameOf(missed)), cache.doctor);
    await cache.untilPods(2);
    await untilPassed(namespace, "injection");
    await cache.expectKeys();
  },

  async "two workloads whose annotations differ"(cache) {
    const withWait = (wait: string): Manifest => ({ annotations: { ...IN_GROUP, [ANNOTATION.recoveryWait]: wait } });
    const more = cache.other("deployment", "more");
    await cache.start(withWait("3m"));
    await more.rollOut(withWait("4m"));
    const before = `export KUBE_EDITOR="sed -i 's/recovery-wait: 4m/recovery-wait: 3m/'"`;
    await follow(ADVICE.correctAnnotations(cache.namespace, [cache.workload, more.workload]), cache.doctor, { before });
    await more.untilRolledOut(1);
    await untilPassed(cache.namespace, "settings");
    await cache.expectKeys();
  },

  async "a stand-in for a service mesh"(cache) {
    await cache.start({ sidecar: { name: "istio-proxy" } }, 2);
    await follow(ADVICE.rehearseHandover(`${cache.namespace}/cache`), cache.doctor, { answer: "y" });
    await untilPrinted(cache.events, "HandedOver");
    await cache.expectKeys();
  },
});
