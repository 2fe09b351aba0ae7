import { expect, test } from "vitest";
import { proxyFor } from "../../../kube/proxy.ts";

const PROXY = "http://proxy.test:3128/";

test.each([
  ["https://api.shop.test", "", true],
  ["https://api.shop.test", "*", false],
  ["https://api.shop.test", "other.test, SHOP.test", false],
  ["https://api.shop.test", ".shop.test", false],
  ["https://api.shop.test", "*.shop.test", false],
  ["https://shop.test", "shop.test", false],
  ["https://shop.test", ".shop.test", true],
  ["https://workshop.test", "shop.test", true],
  ["https://api.shop.test", "shop.test:443", false],
  ["https://api.shop.test:6443", "shop.test:443", true],
  ["https://10.1.2.3:6443", "10.0.0.0/8", false],
  ["https://10.1.2.3:6443", "10.0.0.0/16,10.0.0.0/99,2.3", true],
  ["https://10.1.2.3:6443", "10.1.2.3:6443", false],
  ["https://[fd00::1]:6443", "fd00::/8", false],
  ["https://[fd00::1]:6443", "fd00:0::1", false],
  ["https://[fd00::1]:6443", "[fd00::1]:443", true],
  ["https://localhost:6443", "", false],
  ["https://127.0.0.2:6443", "", false],
  ["https://[::1]:6443", "", false],
])("%s with NO_PROXY=%s uses the proxy: %s", (server, exempt, isUsed) => {
  expect(proxyFor(new URL(server), undefined, { HTTPS_PROXY: PROXY, NO_PROXY: exempt })).toBe(isUsed ? PROXY : undefined);
});

test("the server's scheme chooses the variable, which may be in lower case and lack a scheme", () => {
  const env = { https_proxy: "proxy.test:3128", no_proxy: "direct.test" };
  expect(proxyFor(new URL("https://api.test"), undefined, env)).toBe(PROXY);
  expect(proxyFor(new URL("https://direct.test"), undefined, env)).toBeUndefined();
  expect(proxyFor(new URL("http://api.test"), undefined, env)).toBeUndefined();
  expect(proxyFor(new URL("http://api.test"), undefined, { HTTP_PROXY: PROXY })).toBe(PROXY);
});

test("proxy-url wins over the environment, also for localhost", () => {
  expect(proxyFor(new URL("https://localhost"), PROXY, { HTTPS_PROXY: "http://other.test", NO_PROXY: "*" })).toBe(PROXY);
});

test("the error for an invalid proxy names its source, and not its password", () => {
  const server = new URL("https://api.test");
  expect(() => proxyFor(server, "ftp://me:secret@proxy.test", {})).toThrow(
    /^proxy-url of the kubeconfig must be a URL with [^@]*$/,
  );
  expect(() => proxyFor(server, undefined, { HTTPS_PROXY: "http://[" })).toThrow("HTTPS_PROXY must be a URL");
});
