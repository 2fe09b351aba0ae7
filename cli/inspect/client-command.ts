/** `redis-ha cli GROUP [ARGS]` runs the redis-cli or valkey-cli of the master's own image, logged in as the user `default`. */
import { stderr, stdin, stdout } from "node:process";
import { Command } from "commander";
import type { Exec, TerminalSize } from "../../kube/exec.ts";
import { REQUIRE_CLIENT, withBootScripts } from "../archive/boot-scripts.ts";
import { findGroup, type Group, type Member } from "../archive/group.ts";
import { needs, placeOf } from "../archive/in-pod.ts";
import { withShell } from "../archive/pod-shell.ts";
import { EXIT, Problem } from "../exit.ts";
import { GROUP_FORMS } from "../group-argument.ts";
import { runOnCluster, type Target, type TargetFlags, withTarget } from "../target.ts";
import { visibleLine } from "../terminal.ts";

interface Flags extends TargetFlags {
  pod?: string;
}

export function clientCommand(): Command {
  return withTarget(
    new Command("cli")
      .argument("<group>", GROUP_FORMS)
      .argument("[args...]", "a Redis command, or after -- any options of the client"),
  )
    .option("--pod <pod>", "use this pod of the group instead of the master")
    .action((group: string, args: string[], flags: Flags) =>
      runOnCluster(flags, async (target) => runClient(target, chooseMember(await findGroup(target, group), flags.pod), args)),
    );
}

/** The password stays in the container's environment. No history is kept, because the next user of the pod could read it. */
export const clientInPod = (args: readonly string[]): string[] =>
  withBootScripts(
    `${REQUIRE_CLIENT}
export REDISCLI_HISTFILE=/dev/null VALKEYCLI_HISTFILE=/dev/null
exec "$HA_CLI" $HA_CLI_TLS -h "$HA_LOCAL" -p "$HA_PORT" --user default "$@"`,
    args,
  );

/** @throws Problem if that pod's server does not run */
export function chooseMember({ name, members }: Group, pod: string | undefined): Member {
  const chosen = members.find((member) => (pod === undefined ? member.isMaster : member.name === pod));
  if (chosen !== undefined) return chosen;
  const problem = pod === undefined ? `${name} has no running master` : `${name} has no running Redis pod ${pod}`;
  const running = members.map((member) => member.name).join(", ");
  const others = running === "" ? "" : `. With --pod you can use: ${running}`;
  throw new Problem(`${problem}; see redis-ha status ${name}${others}`, EXIT.refused);
}

async function runClient(target: Target, { name, pod, redis, isMaster }: Member, args: readonly string[]): Promise<number> {
  const place = placeOf(pod, redis.name);
  const isTerminal = stdin.isTTY === true && stdout.isTTY === true;
  // A plain command does not read its input. Leaving it alone lets the command run in a loop such as `while read`.
  const readsInput = isTerminal || args.length === 0 || args[0]?.startsWith("-") === true;
  if (isTerminal && args.length === 0)
    stderr.write(`${visibleLine(`pod ${name}, ${isMaster ? "the master" : "not the master"}`)}\n`);

  const closedOutput = new AbortController();
  stdout.on("error", () => closedOutput.abort());
  const session: Omit<Exec, "command"> = {
    ...place,
    stdin: readsInput ? stdin : undefined,
    stdout: (piece) => new Promise((resolve) => stdout.write(piece, () => resolve())),
    stderr: (piece) => stderr.write(piece),
    terminal: isTerminal ? followSize : undefined,
    signal: closedOutput.signal,
  };
  if (isTerminal) stdin.setRawMode(true);
  try {
    const { code } = await withShell(target, place, session, async (shell) => ({
      code: await target.kube
        .exec({ ...session, command: [...shell, ...clientInPod(args)] })
        .catch(needs("get and create pods/exec", place.namespace)),
    }));
    return code;
  } catch (error) {
    // A reader such as `head` has seen enough.
    if (closedOutput.signal.aborted) return EXIT.ok;
    throw error;
  } finally {
    if (isTerminal) stdin.setRawMode(false);
    // An open input would keep the process alive.
    if (readsInput) stdin.destroy();
  }
}

function followSize(resize: (size: TerminalSize) => void): void {
  const sendSize = (): void => resize({ columns: stdout.columns, rows: stdout.rows });
  sendSize();
  stdout.on("resize", sendSize);
}
