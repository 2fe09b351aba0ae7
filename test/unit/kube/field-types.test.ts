/** kube/field-types.json is generated from the models of @kubernetes/client-node. `vitest --update` writes it anew. */
import * as models from "@kubernetes/client-node";
import { expect, test } from "vitest";

const WORKLOADS = ["Pod", "Deployment", "StatefulSet", "ReplicaSet", "DaemonSet", "Job", "CronJob"];
const KINDS = [...WORKLOADS, "Service", "Secret", "ConfigMap", "PersistentVolumeClaim"];
/** The models call these strings, but the API server takes numbers too. */
const QUANTITIES = ["limits", "requests", "overhead", "sizeLimit", "divisor"];
const SCALARS = ["string", "number", "boolean", "IntOrString", "Quantity"];

type Model = { attributeTypeMap: readonly { baseName: string; type: string }[] };
const modelOf = (name: string): Model | undefined => (models as unknown as Record<string, Model>)[name];

test("the types of fields are those of the Kubernetes client", async () => {
  const table = new Map<string, Record<string, string>>([["AnyObject", { metadata: "V1ObjectMeta" }]]);
  const add = (name: string): void => {
    if (table.has(name) || SCALARS.includes(name)) return;
    const fields: Record<string, string> = {};
    table.set(name, fields);
    for (const { baseName, type } of modelOf(name)?.attributeTypeMap ?? []) {
      const written = type.replace(/Array<(.*)>/, "[]$1").replace(/\{ \[key: string\]: (.*); \}/, "{}$1");
      const inner = written.replace(/^\W+/, "");
      if (baseName === "status" || !(SCALARS.includes(inner) || modelOf(inner)?.attributeTypeMap)) continue;
      fields[baseName] = QUANTITIES.includes(baseName) ? written.replace("string", "Quantity") : written;
      add(inner);
    }
  };
  for (const kind of KINDS) add(`V1${kind}`);
  const rows = [...table].map(([name, fields]) => `  "${name}": ${JSON.stringify(fields)}`).sort();
  await expect(`{\n${rows.join(",\n")}\n}\n`).toMatchFileSnapshot("../../../kube/field-types.json");
});
