import { expect, test } from "vitest";
import { outsiderOf } from "../../../handlers/observe/watch/workload-refs.ts";
import type { Pod } from "../../../kube/types.ts";

const port = (...containers: { name: string; ports?: number[] }[]): number | undefined =>
  outsiderOf({
    metadata: { name: "legacy", uid: "1" },
    spec: {
      containers: containers.map(({ name, ports }) => ({ name, ports: ports?.map((containerPort) => ({ containerPort })) })),
    },
    status: { phase: "Running", podIP: "10.0.0.1" },
  } as Pod)?.address.port;

test.each([
  ["no port is declared", [{ name: "app" }], 6379],
  ["one port is declared", [{ name: "app", ports: [7000] }], 7000],
  ["the exporter comes first", [{ name: "metrics", ports: [9121] }, { name: "redis" }], 6379],
  [
    "the exporter comes first, and Redis has another port",
    [
      { name: "metrics", ports: [9121] },
      { name: "shop-valkey", ports: [7000] },
    ],
    7000,
  ],
  [
    "only a port identifies the container of Redis",
    [
      { name: "metrics", ports: [9121] },
      { name: "store", ports: [6379] },
    ],
    6379,
  ],
  ["the container of Redis declares several ports", [{ name: "redis", ports: [16379, 6379] }], 6379],
])("the port of a plain Redis if %s", (_, containers, expected) => {
  expect(port(...containers)).toBe(expected);
});
