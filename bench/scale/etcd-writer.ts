/** node etcd-writer.ts URL: stores each line `KEY JSON` of its input. It runs in the control plane's network namespace. */
import { createInterface } from "node:readline";

/** etcd takes 1.5 MiB in one request. */
const AT_ONCE = 50;

const base64 = (text: string): string => Buffer.from(text).toString("base64");

async function store(lines: readonly string[]): Promise<void> {
  const success = lines.map((line) => {
    const end = line.indexOf(" ");
    return { request_put: { key: base64(line.slice(0, end)), value: base64(line.slice(end + 1)) } };
  });
  const answer = await fetch(`${process.argv[2]}/v3/kv/txn`, { method: "POST", body: JSON.stringify({ success }) });
  const text = await answer.text();
  if (!answer.ok) throw new Error(`etcd: ${answer.status} ${text}`);
}

const waiting: string[] = [];
for await (const line of createInterface({ input: process.stdin }))
  if (waiting.push(line) === AT_ONCE) await store(waiting.splice(0));
await store(waiting);
