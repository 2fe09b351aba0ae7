/** What a second `redis-ha install` keeps. */
import { expect, test } from "vitest";
import { chooseImages } from "../../../cli/install/kept-images.ts";
import { withKeptSettings } from "../../../cli/install/kept-settings.ts";
import { manifests } from "../../../cli/install/manifests.ts";
import { pullSecretsFor } from "../../../cli/install/pull-secrets.ts";
import { isWebhook } from "../../../cli/install/webhook-network.ts";

const imagesIn = (registry, version) => ({
  image: `${registry}/redis-ha:${version}`,
  bootImage: `${registry}/redis-ha-boot:${version}`,
});
const from = (registry, version) => ({ ...imagesIn(registry, version), version });
const [TEAM, NONE, PUBLIC] = ["registry.example.org/team", "registry.invalid", "public.example.org"];

test.for([
  ["the same version keeps its images", {}, from(TEAM, "2.0.0"), NONE, imagesIn(TEAM, "2.0.0")],
  ["a release keeps a mirror of its own version", {}, from(TEAM, "2.0.0"), PUBLIC, imagesIn(TEAM, "2.0.0")],
  ["a release of another version brings its images", {}, from(TEAM, "1.0.0"), PUBLIC, {}],
  ["loaded images are followed by loaded images", {}, from(NONE, "1.0.0"), NONE, {}],
  ["a first installation has the program's images", {}, { version: "" }, NONE, {}],
  ["flags win", imagesIn(PUBLIC, "2.0.0"), from(TEAM, "1.0.0"), NONE, imagesIn(PUBLIC, "2.0.0")],
  ["one flag keeps the other image", { image: "own" }, from(TEAM, "2.0.0"), NONE, { ...imagesIn(TEAM, "2.0.0"), image: "own" }],
])("%s", ([, given, installed, registry, expected]) => {
  expect(chooseImages(given, installed, from(registry, "2.0.0"))).toEqual(expected);
});

test.for([
  [{}, from(TEAM, "1.0.0"), `redis-ha images --run --registry ${TEAM} `],
  [{ image: "own" }, from(TEAM, "3.0.0"), "--image and --boot-image"],
  [{}, { ...imagesIn(TEAM, "dev"), version: undefined }, `redis-ha install --image=${TEAM}/redis-ha:dev --boot-image=`],
])("a placeholder never replaces the images of a registry: %j, %j", ([given, installed, advice]) => {
  expect(() => chooseImages(given, installed, from(NONE, "2.0.0"))).toThrow(advice);
});

const handlersOf = (objects) =>
  objects.find(({ kind, metadata }) => kind === "Deployment" && metadata.name === "redis-ha-handlers");
const containerOf = (deployment) => deployment.spec.template.spec.containers[0];

test("further flags, more replicas and more memory stay, however often it is installed", () => {
  const installed = handlersOf(manifests({ rebalance: false }));
  installed.spec.replicas = 3;
  containerOf(installed).args.push("--watch-secrets", "--forbid", "tls", "--log-level", "debug");
  containerOf(installed).resources = { requests: { memory: "1Mi" }, limits: { memory: "1Gi" } };
  const wanted = handlersOf(manifests());
  const kept = withKeptSettings(wanted, [installed]);
  expect(kept.spec.replicas).toBe(3);
  expect(containerOf(kept).args).toEqual(["serve", "--no-webhook", "--watch-secrets", "--log-level", "debug", "--forbid=tls"]);
  expect(containerOf(kept).resources).toEqual({ requests: containerOf(wanted).resources.requests, limits: { memory: "1Gi" } });
  expect(withKeptSettings(wanted, [kept])).toEqual(kept);
});

test("stopped handlers are started, and the shared ones stop beside separate ones", () => {
  const shared = handlersOf(manifests());
  const stopped = handlersOf(manifests({ separateHandlers: true, onlyNamespaces: ["shop"] }));
  expect(withKeptSettings(shared, [stopped])).toEqual(shared);
  expect(withKeptSettings(stopped, [shared])).toEqual(stopped);
});

test("a pull Secret reaches every pod and the webhook's setting, stays, and can be removed", () => {
  const pullSecrets = pullSecretsFor("login", undefined);
  const objects = manifests({ pullSecrets, nodeAgent: true, separateHandlers: true, onlyNamespaces: ["shop"] });
  const pods = objects.flatMap(({ spec }) => spec?.template?.spec ?? []);
  expect(pods.map(({ imagePullSecrets }) => imagePullSecrets)).toEqual(Array(4).fill([{ name: "login" }]));
  const webhook = objects.find(isWebhook);
  expect(containerOf(webhook).env).toContainEqual({ name: "REDIS_HA_BOOT_PULL_SECRETS", value: "login" });
  expect(pullSecretsFor(undefined, webhook)).toEqual(pullSecrets);
  expect(manifests({ pullSecrets: pullSecretsFor("", webhook) })).toEqual(manifests());
});
