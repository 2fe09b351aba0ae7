import { expect, test } from "vitest";
import { imageScript, planImages } from "../../../cli/install/image-plan.ts";

const PUSHED = { tool: "docker", registry: "registry.example.org/team" };

test("--platform reaches both builds", () => {
  const script = imageScript(planImages("/package", { ...PUSHED, platform: "linux/amd64" }, "arm64"));
  expect(script.filter((line) => line.startsWith("docker build --platform linux/amd64 --file "))).toHaveLength(2);
});

test("on arm64, a comment names --platform before images are pushed, and the commands stay the same", () => {
  const [comment, ...commands] = imageScript(planImages("/package", PUSHED, "arm64"));
  expect(comment).toMatch(/^# .*--platform linux\/amd64/);
  expect(commands).toEqual(imageScript(planImages("/package", PUSHED, "x64")));
  expect(commands.join()).not.toContain("--platform");
});

test("a local cluster and a chosen platform need no note", () => {
  for (const flags of [{ tool: "docker" }, { ...PUSHED, platform: "linux/arm64" }])
    expect(planImages("/package", flags, "arm64").notes).toEqual([]);
});
