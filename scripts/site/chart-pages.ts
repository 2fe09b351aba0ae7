/** Makes the pages "From CHART to redis-ha" from the table of docs/compatibility.md and the values in docs/charts. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { ANNOTATION } from "../../model/names.ts";
import { ROOT } from "../bundle.ts";

const read = (path: string): string => readFileSync(join(ROOT, path), "utf8");

const OF_DEPLOYMENT = `The chart runs the server in a Deployment. redis-ha copies the data from the old pod only if the Deployment starts the new
pod first. With the strategy \`Recreate\`, data in memory is lost. The Deployment keeps one pod during the copy:
after the rollout, run \`kubectl scale deployment NAME --replicas=3\`.`;
const OF_STATEFUL_SET = `The chart runs the server in a StatefulSet, which ends an old pod before it starts the new one. Data that the server has
not saved on its volume is lost.`;

/** Returns a map from each page's path in the repository to the page's text. */
export function chartPages(): Map<string, string> {
  const rows = read("docs/compatibility.md").matchAll(/^\| \[(.+?)\]\(charts\/([\w-]+)\.md\)[^|]+\|[^|]+\|([^|]+)\|$/gm);
  return new Map(
    [...rows].map(([, title = "", name = "", shape = ""]) => [`docs/charts/${name}.md`, pageOf(title, name, shape)]),
  );
}

function pageOf(title: string, name: string, shape: string): string {
  const values = read(`docs/charts/${name}.yaml`);
  const annotation = (key: string): string => {
    const value = new RegExp(`${key}: (\\S+)`).exec(values)?.[1];
    if (value === undefined) throw new Error(`docs/charts/${name}.yaml does not set ${key}`);
    return value;
  };
  const group = annotation(ANNOTATION.cluster);
  return `<!-- Made by \`npm run docs:charts\` from ${name}.yaml and ../compatibility.md. -->

# From ${title} to redis-ha

You keep the chart and add some values. Your applications keep the Service \`${annotation(ANNOTATION.masterService)}\`,
which then always leads to the master. [Install redis-ha](../quickstart.md#install) first.

## Add the values

Save these values as \`${name}.yaml\`. Compare the names of Services and Secrets, and the password settings,
with those of your release.

\`\`\`yaml
${values}\`\`\`

## Install a new release

\`CHART\` is the chart's name or address. [Compatibility](../compatibility.md#charts) says how these values were tested, and
with which images.

\`\`\`sh
helm install shop CHART -f ${name}.yaml
\`\`\`

## Change a running release

**This step was not run with this chart.** Save a copy of your data, and try it on a test release first.

${shape.includes("StatefulSet") ? OF_STATEFUL_SET : OF_DEPLOYMENT} Read the [limits of adoption](../adoption.md#limits).

\`\`\`sh
helm upgrade shop CHART --version YOUR_VERSION --reuse-values -f ${name}.yaml
\`\`\`

## Check the group

The first command shows one master and two replicas. The second moves the master to another pod.

\`\`\`sh
redis-ha status ${group}
redis-ha switchover ${group}
\`\`\`

Before you remove the values again, read [the way back](../adoption.md#back).
`;
}

if (import.meta.main) for (const [path, text] of chartPages()) writeFileSync(join(ROOT, path), text);
