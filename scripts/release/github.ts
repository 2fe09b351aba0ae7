/** Publishes the files of a release on GitHub. The program gh reads the variables GH_TOKEN and GH_REPO. */
import { installPackage } from "../cluster/build/debian.ts";
import { run } from "../cluster/process.ts";
import { step } from "../cluster/progress.ts";
import { downloadsIn } from "./checksums.ts";
import { FILE } from "./names.ts";
import { readRelease } from "./read.ts";

/** Creates the release for the existing tag of this version. Returns the address of its page. */
export async function publishOnGitHub(folder: string): Promise<string> {
  const { version } = readRelease(folder);
  await installPackage("gh", "/usr/bin/gh");
  const flags = [
    "--verify-tag",
    `--title=redis-ha ${version}`,
    `--notes-file=${FILE.notes}`,
    `--prerelease=${version.includes("-")}`,
  ];
  const create = ["release", "create", `v${version}`, ...flags, ...downloadsIn(folder)];
  return (await step("upload the files to GitHub", () => run("gh", create, { cwd: folder }))).stdout.trim();
}
