import { request } from "node:http";
import { brotliDecompressSync, gunzipSync } from "node:zlib";
import fastify, { type FastifyInstance } from "fastify";
import { afterEach, beforeAll, describe, expect, test } from "vitest";
import { pageAssets } from "../../../handlers/page/server/assets.ts";
import { PAGE_FILES } from "../../../handlers/page/server/page-paths.ts";
import { CONTENT_SECURITY_POLICY, servePage } from "../../../handlers/page/server/routes.ts";
import { createStreams, type Sink } from "../../../handlers/page/server/server-sent-events.ts";
import { type Feed, sampleFeed } from "../../page/feed.ts";

const MAX_BYTES = 60_000;
const START = Date.parse("2026-03-01T12:00:00Z");

let app: FastifyInstance | undefined;

beforeAll(async () => {
  await pageAssets();
});

afterEach(async () => {
  await app?.close();
  app = undefined;
});

const served = (): FastifyInstance => {
  app = fastify({ forceCloseConnections: true });
  servePage(app, sampleFeed(START));
  return app;
};

describe("the page's files", () => {
  test("are 60 kB compressed at most, all together", async () => {
    const server = served();
    let total = 0;
    for (const url of PAGE_FILES) {
      const answer = await server.inject({ url, headers: { "accept-encoding": "gzip" } });
      expect(answer.headers["content-encoding"], url).toBe("gzip");
      total += answer.rawPayload.length;
    }
    expect(total).toBeLessThanOrEqual(MAX_BYTES);
    expect(total).toBeGreaterThan(5000);
  });

  test("contain no addresses of other hosts", async () => {
    for (const { path, text } of await pageAssets()) {
      const addresses = text.match(/(?:https?:)?\/\/[a-z0-9.-]+\.[a-z]{2,}[^\s"'`)]*/gi) ?? [];
      // Allow the URL of the SVG namespace. It is only a name, and the browser does not load it.
      expect(
        addresses.filter((address) => !address.includes("www.w3.org/2000/svg")),
        path,
      ).toEqual([]);
    }
  });

  test("the HTML has no inline script or style, which the Content-Security-Policy forbids, and no absolute path", async () => {
    const html = (await pageAssets()).find(({ path }) => path === "/")?.text ?? "";
    expect(html).not.toMatch(/<style|style=|\son[a-z]+=|<script(?![^>]*\ssrc=)/i);
    expect(html).not.toMatch(/(src|href)="\//);
  });

  test("are compressed as the browser prefers, and not sent again if unchanged", async () => {
    const server = served();
    const plain = await server.inject({ url: "/page/app.js" });
    const br = await server.inject({ url: "/page/app.js", headers: { "accept-encoding": "gzip, br" } });
    const zipped = await server.inject({ url: "/page/app.js", headers: { "accept-encoding": "gzip" } });
    expect(brotliDecompressSync(br.rawPayload).toString()).toBe(plain.payload);
    expect(gunzipSync(zipped.rawPayload).toString()).toBe(plain.payload);
    const again = await server.inject({ url: "/page/app.js", headers: { "if-none-match": String(plain.headers.etag) } });
    expect([again.statusCode, again.payload]).toEqual([304, ""]);
  });
});

describe("what the port answers", () => {
  test("always has the security headers, and never allows other sites", async () => {
    const server = served();
    for (const url of [...PAGE_FILES, "/nothing-here"]) {
      const { headers } = await server.inject({ url, headers: { origin: "https://elsewhere.example" } });
      expect(headers, url).toMatchObject({
        "content-security-policy": CONTENT_SECURITY_POLICY,
        "x-content-type-options": "nosniff",
        "x-frame-options": "DENY",
        "cross-origin-resource-policy": "same-origin",
      });
      expect(Object.keys(headers).filter((name) => name.startsWith("access-control"))).toEqual([]);
    }
    expect(CONTENT_SECURITY_POLICY).not.toContain("unsafe");
  });

  test("refuses requests that would write", async () => {
    const server = served();
    for (const method of ["POST", "PUT", "PATCH", "DELETE"] as const) {
      for (const url of [...PAGE_FILES, "/page/stream"]) expect((await server.inject({ method, url })).statusCode).toBe(404);
    }
  });

  test("a repeated parameter selects the first group", async () => {
    const address = new URL(await served().listen({ port: 0, host: "127.0.0.1" }));
    const { text } = await firstOf(new URL("/page/stream?group=shop%2Fcache&group=a%2Fb", address));
    expect(parse(text).map(({ name }) => name)).toContain("group");
  });

  test("the stream of one group: overview, the group, the news, a tick", async () => {
    const server = served();
    const address = new URL(await server.listen({ port: 0, host: "127.0.0.1" }));
    const { headers, text } = await firstOf(new URL("/page/stream?group=shop%2Fcache", address));
    expect(headers).toMatchObject({
      "content-type": "text/event-stream; charset=utf-8",
      "content-security-policy": CONTENT_SECURITY_POLICY,
      "cache-control": "no-store",
    });
    const messages = parse(text);
    expect(messages.map(({ name }) => name)).toEqual(["overview", "group", "news", "tick"]);
    expect(messages[1]?.data).toMatchObject({ namespace: "shop", group: { state: "ok", master: expect.any(String) } });
  });
});

/** Requests a stream, returns its headers and first chunk, and closes the connection. */
function firstOf(url: URL): Promise<{ headers: object; text: string }> {
  return new Promise((resolve, reject) => {
    const asked = request(url, (answer) => {
      answer.once("data", (chunk: Buffer) => {
        resolve({ headers: answer.headers, text: chunk.toString() });
        asked.destroy();
      });
    });
    asked.on("error", reject);
    asked.end();
  });
}

const parse = (text: string): { name: string; data: unknown }[] =>
  text
    .split("\n\n")
    .filter((part) => part !== "")
    .map((part) => {
      const [name = "", data = ""] = part.split("\n");
      return { name: name.replace("event: ", ""), data: JSON.parse(data.replace("data: ", "")) as unknown };
    });

describe("streams", () => {
  class Reader implements Sink {
    text = "";
    pending = 0;
    dropped = false;
    write(text: string): void {
      this.text += text;
    }
    drop(): void {
      this.dropped = true;
    }
    names(): string[] {
      return parse(this.text).map(({ name }) => name);
    }
  }

  /** Creates streams with sample data and a fake clock. `to(ms)` sets the clock and makes the streams send updates. */
  function setup() {
    let now = START;
    const feed: Feed = sampleFeed(START);
    const streams = createStreams(feed, () => now);
    return {
      streams,
      feed,
      to: (ms: number) => {
        now = START + ms;
        feed.step(now);
        streams.look();
      },
    };
  }

  test("unchanged data is not sent again; the tick is", () => {
    const { streams, to } = setup();
    const reader = new Reader();
    streams.add(reader, { namespace: "team-b", cluster: "new" });
    expect(reader.names()).toEqual(["overview", "group", "tick"]);
    reader.text = "";
    to(500);
    expect(reader.names()).not.toContain("group");
    to(2000);
    expect(reader.names().filter((name) => name === "tick")).toHaveLength(1);
    streams.close();
  });

  test("a change of master is sent to the reader of that group at the next check", () => {
    const { streams, to } = setup();
    const reader = new Reader();
    streams.add(reader, { namespace: "shop", cluster: "cache" });
    const lastGroup = (): unknown => parse(reader.text).findLast(({ name }) => name === "group")?.data;
    const service = (pod: string) => ({ group: { service: { leadsTo: expect.stringContaining(pod) } } });
    expect(lastGroup()).toMatchObject(service("x8k2a"));
    to(10_000);
    expect(lastGroup()).toMatchObject(service("m4t7b"));
    expect(parse(reader.text).findLast(({ name }) => name === "news")?.data).toMatchObject([{ reason: "FailedOver" }]);
    streams.close();
  });

  test("an unknown group is reported as such", () => {
    const { streams } = setup();
    const reader = new Reader();
    streams.add(reader, { namespace: "shop", cluster: "gone" });
    expect(parse(reader.text)[1]?.data).toEqual({ namespace: "shop", cluster: "gone", group: null });
    streams.close();
  });

  test("a reader that does not take its data is disconnected, the others stay", () => {
    const { streams, to } = setup();
    const [slow, quick] = [new Reader(), new Reader()];
    streams.add(slow, undefined);
    streams.add(quick, undefined);
    slow.pending = 2 * 1024 * 1024;
    quick.text = "";
    to(3000);
    expect([slow.dropped, quick.dropped]).toEqual([true, false]);
    expect(quick.names()).toContain("tick");
    streams.close();
  });

  test("an error in the page's code is reported once, and never reaches the handlers", () => {
    const failures: unknown[] = [];
    const groups = (): never => {
      throw new Error("a view that cannot be summarised");
    };
    const streams = createStreams({ ...sampleFeed(START), groups, failed: (error) => failures.push(error) });
    const reader = new Reader();
    expect(streams.add(reader, undefined)).toBeDefined();
    streams.look();
    expect(failures).toHaveLength(1);
    expect(reader.text).toBe("");
    streams.close();
  });

  test("a group that cannot be summarised does not hide the others", () => {
    const failures: unknown[] = [];
    const [good] = sampleFeed(START).groups();
    if (good === undefined) throw new Error("the sample has no group");
    const facts = { members: 7 } as unknown as NonNullable<typeof good.facts>;
    const bad = { ...good, group: { namespace: "tenant", cluster: "bad" }, facts };
    const streams = createStreams({ ...sampleFeed(START), groups: () => [bad, good], failed: (error) => failures.push(error) });
    const [first, second] = [new Reader(), new Reader()];
    streams.add(first, bad.group);
    streams.add(second, good.group);
    for (const { text } of [first, second]) {
      expect(text).toContain(`"cluster":"bad","state":"unknown"`);
      expect(text).toContain(`"cluster":"${good.group.cluster}"`);
    }
    expect(second.text).toContain("event: group");
    expect(failures.length).toBeGreaterThan(0);
    streams.close();
  });

  test("characters that reorder or hide text are not sent", () => {
    const feed = sampleFeed(START);
    const group = { namespace: "tenant", cluster: "a\u202eb\u2066c\u200bd" };
    const streams = createStreams({ ...feed, groups: () => feed.groups().map((view) => ({ ...view, group })) });
    const reader = new Reader();
    streams.add(reader, group);
    expect(reader.text).toContain("a?b?c?d");
    expect(reader.text).not.toMatch(/\p{Cf}/u);
    streams.close();
  });

  test("the number of readers is limited, and a reader that leaves makes room", () => {
    const { streams } = setup();
    const removals = Array.from({ length: 64 }, () => streams.add(new Reader(), undefined));
    expect(removals).not.toContain(undefined);
    expect(streams.add(new Reader(), undefined)).toBeUndefined();
    removals[0]?.();
    expect(streams.add(new Reader(), undefined)).toBeDefined();
    streams.close();
  });
});
