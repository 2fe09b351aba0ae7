/** Tests how `pagesOf` changes the page size when a list contains very large objects. */
import { expect, test } from "vitest";
import type { Kube } from "../../../kube/client.ts";
import { KubeError, TOO_LARGE } from "../../../kube/error.ts";
import { pagesOf } from "../../../kube/pages.ts";

test("a page that is too large is read in smaller ones, and no object is left out", async () => {
  const all = Array.from({ length: 30 }, (_, index) => index);
  const limits: unknown[] = [];
  const kube = {
    list: async (_: string, { query, most }: { query: { limit: number; continue?: string }; most?: number }) => {
      limits.push(query.limit);
      if (query.limit > 3 && most !== undefined) throw new KubeError({ status: 0, reason: TOO_LARGE, message: "too large" });
      const from = Number(query.continue ?? 0);
      const to = from + query.limit;
      return { items: all.slice(from, to), metadata: to < all.length ? { continue: String(to) } : {} };
    },
  } as unknown as Kube;
  const found: number[] = [];
  for await (const _ of pagesOf<number>(kube, "/x", 20, {}, (one) => found.push(one)));
  expect(found).toEqual(all);
  expect(limits.slice(0, 3)).toEqual([20, 5, 2]);
});

test("after large objects the pages grow again", async () => {
  const limits: unknown[] = [];
  const kube = {
    list: async (_: string, { query, most }: { query: { limit: number; continue?: string }; most?: number }) => {
      limits.push(query.limit);
      const from = Number(query.continue ?? 0);
      if (from === 0 && query.limit > 1 && most !== undefined)
        throw new KubeError({ status: 0, reason: TOO_LARGE, message: "too large" });
      const to = from + query.limit;
      return { items: [], metadata: to < 100 ? { continue: String(to) } : {} };
    },
  } as unknown as Kube;
  for await (const _ of pagesOf(kube, "/x", 16, {}, () => undefined));
  expect(limits).toEqual([16, 4, 1, 2, 4, 8, 16, 16, 16, 16, 16, 16]);
});
