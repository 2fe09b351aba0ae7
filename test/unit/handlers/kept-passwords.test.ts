import { randomBytes } from "node:crypto";
import { expect, test } from "vitest";
import { decrypt, encrypt } from "../../../handlers/secrets/kept-passwords.ts";
import { readPassword } from "../../../handlers/secrets/password-secret.ts";
import type { Kube } from "../../../kube/client.ts";

const key = randomBytes(32);
const PASSWORDS = ["new", `ö "odd" \\ $one\n`];

test("the passwords can be decrypted with their key, and each encryption differs", () => {
  const text = encrypt(PASSWORDS, key);
  expect(decrypt(text, key)).toEqual(PASSWORDS);
  expect(encrypt(PASSWORDS, key).slice(0, 16)).not.toBe(text.slice(0, 16));
});

test.each([
  ["another group's key", encrypt(PASSWORDS, randomBytes(32))],
  ["a text that was changed", encrypt(PASSWORDS, key).replace(/.{4}$/, "AAAA")],
  ["a text that is too short", "AAAA"],
  ["no text", ""],
])("%s: returns no passwords", (_, text) => {
  expect(decrypt(text, key)).toEqual([]);
});

test("of a forged list only a few short passwords count", () => {
  const found = decrypt(encrypt(["x".repeat(2000), ...Array.from({ length: 25_000 }, (_, at) => String(at))], key), key);
  expect([found.length, found[0], found.at(-1)]).toEqual([16, "0", "24999"]);
});

test("a password of more than 1024 bytes is refused", async () => {
  const read = (bytes: number): Promise<unknown> => {
    const kube = { get: async () => ({ data: { password: btoa("x".repeat(bytes)) } }) } as unknown as Kube;
    return readPassword(kube, { namespace: "shop", cluster: "cache" }, { name: "own", key: "password" });
  };
  await expect(read(1024)).resolves.toHaveLength(1024);
  await expect(read(1025)).rejects.toThrow("Secret shop/own has more than 1024 bytes");
});
