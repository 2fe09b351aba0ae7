import { join } from "node:path";
import { expect } from "vitest";
import { PATH } from "../../kube/paths.ts";
import { underFault, verdict } from "./lib/fault.ts";
import { WHOLE_MS } from "./lib/group.ts";
import { EXAMPLES } from "./lib/k8s.ts";
import { test } from "./lib/scenario.ts";
import { waitUntil } from "./lib/wait.ts";

const EXPECTED = { replicas: 2, sentinels: 3 };
/**
 * Time limit in ms for the application to count ten times, 0.2 s apart. Includes unpacking the image and waiting for
 * DNS.
 */
const COUNTS_MS = 60_000;
/**
 * An application that gets the password from the Secret through an environment variable. Each command has a time limit
 * (docs/clients/README.md), because a connection to a master whose pod has just ended gets no answer.
 */
const APPLICATION = `
apiVersion: v1
kind: Pod
metadata: { name: application }
spec:
  restartPolicy: Never
  enableServiceLinks: false
  terminationGracePeriodSeconds: 1
  containers:
    - name: application
      image: docker.io/library/redis:7
      imagePullPolicy: IfNotPresent
      resources: { requests: { cpu: 20m } }
      env: [{ name: REDISCLI_AUTH, valueFrom: { secretKeyRef: { name: cache-redis-ha, key: password } } }]
      command: [sh, -c, "while :; do timeout 5 redis-cli -h cache-master incr visits; sleep 0.2; done"]
`;

test("another pod uses the DNS name and the Secret's password during a failover; a wrong password is refused", async ({
  k8s,
  space,
}) => {
  const group = space.group();
  await space.apply({ file: join(EXAMPLES, "quickstart.yaml") });
  await waitUntil("a whole group", WHOLE_MS, async () => await group.whole(EXPECTED));
  const target = await group.throughService();
  expect(target.host).toBe("cache-master");

  await expect(space.client.commands({ ...target, password: "wrong" }, [["PING"]])).rejects.toMatchObject({ kind: "WRONGPASS" });
  const withoutPassword = { host: target.host, port: target.port };
  expect(await space.client.commands(withoutPassword, [["PING"]])).toEqual([{ error: expect.stringContaining("NOAUTH") }]);
  for (const { ip } of await group.redises()) {
    await expect(space.client.commands({ host: ip, port: 26379, password: "wrong" }, [["PING"]])).rejects.toMatchObject({
      kind: "WRONGPASS",
    });
  }

  await space.apply({ yaml: APPLICATION });
  await space.client.startWriters(target);
  await underFault(group, "delete pod", EXPECTED, async (pod) => await k8s.kube.remove(PATH.pods(space.namespace, pod)));
  expect((await verdict(group)).missing).toBe(0);

  const counts = async () => {
    const { stdout } = await k8s.kubectl(["-n", space.namespace, "logs", "application"]);
    return stdout
      .split("\n")
      .filter((line) => /^\d+$/.test(line))
      .map(Number);
  };
  // The pod may start late and then wait for the new master. Ten more counts after the fault prove that the application
  // has reached the new master.
  const before = (await counts()).length;
  const numbers = await waitUntil("ten more counts of the application", COUNTS_MS, async () => {
    const now = await counts();
    expect(now.length).toBeGreaterThanOrEqual(before + 10);
    return now;
  });
  expect(numbers, "every count is one more than the last that was acknowledged, or more: none went back").toEqual(
    [...numbers].sort((one, other) => one - other),
  );
  expect(new Set(numbers).size).toBe(numbers.length);
});
