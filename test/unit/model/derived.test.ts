import { expect, test } from "vitest";
import { memoizeByVersion, readOnce } from "../../../model/derived.ts";

test("the result is computed once for each object, and again for an object that replaces it", () => {
  const reads: string[] = [];
  const lengthOf = readOnce(({ name }: { name: string }) => {
    reads.push(name);
    return name.length;
  });
  const [first, next] = [{ name: "cache-1" }, { name: "cache-1" }];
  expect([lengthOf(first), lengthOf(first), lengthOf(next)]).toEqual([7, 7, 7]);
  expect(reads).toEqual(["cache-1", "cache-1"]);
});

test("an undefined result is also kept", () => {
  let reads = 0;
  const read = readOnce(() => {
    reads += 1;
    return undefined;
  });
  const object = {};
  read(object);
  read(object);
  expect(reads).toBe(1);
});

test("a result that depends on a version is read again when the version has changed, and after an exception", () => {
  let [version, reads] = [1, 0];
  const read = memoizeByVersion(
    () => version,
    () => {
      reads += 1;
      if (version === 2) throw new Error("not now");
      return reads;
    },
  );
  expect([read(), read()]).toEqual([1, 1]);
  version = 2;
  expect(read).toThrow("not now");
  expect(read).toThrow("not now");
  version = 3;
  expect([read(), read()]).toEqual([4, 4]);
});
