/** Reads from a pod's Redis with the command line tool of its own image, so the pod needs no archiver. */

import { LinkError } from "../../archive/stream/connection.ts";
import { lineOf } from "../../model/text/shell.ts";
import { Problem } from "../exit.ts";
import type { Target } from "../target.ts";
import { bytes, harmless, progress } from "../terminal.ts";
import { REQUIRE_CLIENT, withBootScripts } from "./boot-scripts.ts";
import type { Member } from "./group.ts";
import { lastLines, placeOf } from "./in-pod.ts";
import { runInShell } from "./pod-shell.ts";
import type { Download } from "./rdb-file.ts";
import { relayedSnapshot } from "./relay.ts";

/** With this exit code, the script has printed the server's version as its error instead of a file. */
const NEEDS_VERSION = 75;

/**
 * Runs the pod's client with all rights. `--rdb` names no version, so Valkey answers it in the format of 7.2. From version 9 on,
 * it has data that this format cannot store, such as the expiry of a hash field. The relay needs the nc of the boot image.
 */
const DOWNLOAD = withBootScripts(`
${REQUIRE_CLIENT}
version=$(cli 10 "$HA_LOCAL" "$HA_PORT" info server | awk -F '[:\\r]' '$1 == "valkey_version" && $2 + 0 >= 9 { print $2 }')
[ -z "$version" ] || ! command -v nc >/dev/null || { echo "$version" >&2; exit ${NEEDS_VERSION}; }
if [ -n "$HA_SYSTEM_PASSWORD" ]; then
  export REDISCLI_AUTH="$HA_SYSTEM_PASSWORD" VALKEYCLI_AUTH="$HA_SYSTEM_PASSWORD"
  set -- --user "$HA_SYSTEM_USER"
fi
exec "$HA_CLI" $HA_CLI_TLS -h "$HA_LOCAL" -p "$HA_PORT" --user default "$@" --rdb -`);

export const snapshotOf =
  (target: Target, member: Member, signal: AbortSignal): Download =>
  async (write) => {
    const place = placeOf(member.pod, member.redis.name);
    let received = 0;
    const stdout = (piece: Buffer): Promise<void> => {
      received += piece.length;
      return write(piece);
    };
    const noFile = (why: string): Problem => {
      const logs = lineOf(["kubectl", "-n", place.namespace, "logs", place.pod, "-c", place.container, "--tail=20"]);
      return new Problem(
        `pod ${member.name} gave no RDB file: ${why}\nIf its server has ended the transfer, its log says why: ${logs}`,
      );
    };
    const download = async (): Promise<{ bytes?: number }> => {
      const { code, errors } = await runInShell(target, place, DOWNLOAD, { stdout, signal });
      if (code === NEEDS_VERSION) {
        for await (const piece of relayedSnapshot(target, member, errors.trim().split("\n").at(-1) ?? "", signal))
          await stdout(piece);
        return {};
      }
      if (code !== 0) throw noFile(lastLines(errors));
      const [, size] = /(?:writing|after) (\d+) bytes/.exec(errors) ?? [];
      return size === undefined ? {} : { bytes: Number(size) };
    };
    return await progress(() => `copying the data of ${member.name}, ${bytes(received)}`, download()).catch((error: unknown) => {
      throw error instanceof LinkError ? noFile(harmless(error.message)) : error;
    });
  };

const SETTINGS = withBootScripts(`
cli 10 "$HA_LOCAL" "$HA_PORT" config get databases
cli 10 "$HA_LOCAL" "$HA_PORT" module list`);

/** The arguments with which another server of the same image can load this server's data. */
export async function serverArguments(target: Target, { pod, redis }: Member): Promise<string[]> {
  const { output } = await runInShell(target, placeOf(pod, redis.name), SETTINGS);
  return [
    ...[...output.matchAll(/^databases\n(\d+)$/gm)].flatMap(([, count = ""]) => ["--databases", count]),
    ...[...output.matchAll(/^path\n(\/.+)$/gm)].flatMap(([, path = ""]) => ["--loadmodule", path]),
  ];
}

/** The path of the server in the member's image. With it, another pod can start that server without a shell. */
export async function serverPath(target: Target, { name, pod, redis }: Member): Promise<string> {
  const { code, output, errors } = await runInShell(target, placeOf(pod, redis.name), withBootScripts("find_server"));
  if (code !== 0) throw new Problem(`cannot find the server in pod ${name}: ${lastLines(errors)}`);
  return output.trim();
}
