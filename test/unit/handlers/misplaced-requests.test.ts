/** After an adoption, a group has two Services that lead to its master. A request on the second one must not be ignored. */
import { expect, onTestFinished, test } from "vitest";
import { GroupNotifier } from "../../../handlers/act/notifier.ts";
import { answerMisplacedRequests } from "../../../handlers/group/misplaced-requests.ts";
import type { GroupOptions } from "../../../handlers/observe/source.ts";
import { PATH } from "../../../kube/paths.ts";
import type { Service } from "../../../kube/types.ts";
import { REQUEST } from "../../../model/names.ts";
import { REASON } from "../../../model/reasons.ts";
import { silentLog } from "../../../report/log.ts";
import type { Occurrence } from "../../../report/report.ts";
import { type FakeApi, startFakeApi } from "../kube/fake-api.ts";

interface Group {
  readonly api: FakeApi;
  readonly reports: readonly Occurrence[];
  readonly annotationsOf: (name: string) => Readonly<Record<string, string>>;
  readonly round: () => Promise<void>;
}

async function groupWith(annotated: string, annotations: Record<string, string>): Promise<Group> {
  const api = await startFakeApi();
  onTestFinished(() => api.close());
  for (const name of ["redis", "cache-master", "cache-replicas"])
    api.put(PATH.services("shop", name), { metadata: { name, annotations: name === annotated ? annotations : {} } });
  const service = (name: string): Service | undefined => api.objects.get(PATH.services("shop", name)) as Service | undefined;
  const reports: Occurrence[] = [];
  const options = {
    kube: api.kube,
    group: { namespace: "shop", cluster: "cache" },
    log: silentLog(),
    reporter: { report: (occurrence: Occurrence) => reports.push(occurrence) },
    source: {
      service,
      leading: () => true,
      involved: () => [{ kind: "Service", name: "redis" }],
      masterServiceName: () => "redis",
      formerMasterServices: () => [service("cache-master")],
      learnService: () => undefined,
    },
  } as unknown as GroupOptions;
  const notifier = new GroupNotifier(options);
  const annotationsOf = (name: string): Record<string, string> => service(name)?.metadata?.annotations ?? {};
  return { api, reports, annotationsOf, round: () => answerMisplacedRequests(options, notifier) };
}

test.each(["cache-master", "cache-replicas"])("a hand-over on %s moves to the master Service", async (name) => {
  const { round, annotationsOf, reports } = await groupWith(name, { [REQUEST.handover]: "any" });
  await round();
  expect([annotationsOf(name), annotationsOf("redis"), reports]).toEqual([{}, { [REQUEST.handover]: "any" }, []]);
});

test.each([REQUEST.promote, REQUEST.restore])(
  "%s is refused once, on the Service that had it, with the right command",
  async (key) => {
    const { round, annotationsOf, reports } = await groupWith("cache-master", { [key]: "value" });
    await round();
    await round();
    expect([annotationsOf("cache-master"), annotationsOf("redis")]).toEqual([{}, {}]);
    expect(reports).toMatchObject([
      {
        reason: REASON.RequestRefused,
        message: expect.stringContaining(`kubectl -n shop annotate service redis ${key}=value`),
        involved: [{ name: "cache-master" }],
      },
    ]);
  },
);

test("a hand-over that cannot be passed on is answered", async () => {
  const { api, round, reports } = await groupWith("cache-master", { [REQUEST.handover]: "any" });
  api.fault = ({ url = "" }, response) => url.includes("/services/redis") && Boolean(response.writeHead(500).end());
  await round();
  expect(reports).toMatchObject([{ reason: REASON.RequestRefused }]);
});

test("without such a request, a round sends nothing to the API server", async () => {
  const { api, round } = await groupWith("redis", { [REQUEST.handover]: "any" });
  await round();
  expect(api.seen).toEqual([]);
});
