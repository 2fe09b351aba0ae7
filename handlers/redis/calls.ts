/** Sends commands on an open connection, with one time limit for all of them. */
import type { Redis } from "ioredis";
import { messageOf } from "../../model/text/error.ts";
import { copyOf, short } from "../../model/text/short.ts";

/**
 * A command could not be sent, or got no answer in time or before its connection closed. So the server may have run it.
 * An error reply of the server is a ReplyError instead.
 */
export class LinkError extends Error {
  override readonly name = "LinkError";
}

export interface Calls {
  readonly commands: readonly (readonly string[])[];
  readonly withinMs: number;
  /** the address of the server, for messages */
  readonly server: string;
  /** called for each command without an answer in time; the answer may still come */
  readonly onLate: (answer: Promise<unknown>) => void;
}

/** New commands fail while the socket's write buffer exceeds this many bytes, so that the buffer stops growing. */
const MAX_UNSENT = 64 * 1024;

/**
 * Sends all commands in one write. Resolves to an answer or an error for each. There is one timer for all commands,
 * because each group sends dozens of commands in each round.
 */
export function callAll(redis: Redis, { commands, withinMs, server, onLate }: Calls): Promise<(unknown | Error)[]> {
  if ((redis.stream?.writableLength ?? 0) > MAX_UNSENT)
    return Promise.resolve(commands.map(() => new LinkError(`${server}: does not read the earlier commands`)));
  return new Promise((resolve) => {
    const answers: (unknown | Error)[] = [];
    const open = new Map<number, Promise<unknown>>();
    const timer = setTimeout(() => {
      for (const [at, answer] of open) {
        answers[at] = new LinkError(`${server}: no answer to ${commands[at]?.[0]} within ${withinMs} ms`);
        onLate(answer);
      }
      open.clear();
      resolve(answers);
    }, withinMs);
    const settle = (at: number, answer: unknown): void => {
      if (!open.delete(at)) return;
      answers[at] = answer;
      if (open.size > 0) return;
      clearTimeout(timer);
      resolve(answers);
    };
    // ioredis writes each command separately. `cork` joins the writes, so that client and server need only one system
    // call each. `stream` is undefined in the tests' simulator.
    redis.stream?.cork();
    for (const [at, [name = "", ...args]] of commands.entries()) {
      const answer = redis.call(name, ...args);
      open.set(at, answer);
      answer.then(
        (reply) => settle(at, reply),
        (error: unknown) => settle(at, errorFor(error, args)),
      );
    }
    redis.stream?.uncork();
  });
}

/**
 * Creates a new error, because ioredis attaches the command, with its passwords, to the original. ioredis also shares
 * one error among all commands of a closed connection, so the original must not be changed.
 */
function errorFor(error: unknown, args: readonly string[]): Error {
  const text = withoutSecrets(messageOf(error), args);
  const isReply = error instanceof Error && error.name === "ReplyError";
  return isReply ? Object.assign(new Error(text), { name: error.name }) : new LinkError(text);
}

/** The argument after one of these is a password. */
const BEFORE_PASSWORD = /^(masterauth|requirepass|auth-pass|sentinel-pass)$/i;
/** A password, or the hash of one, in an ACL rule. */
const ACL_PASSWORD = /^[#!<>]/;

/**
 * These limits bound the CPU time for redacting one error.
 * - `text`: the maximum length of the result.
 * - `compared`: the maximum number of characters of each password that are compared.
 * - `secrets`: the maximum number of passwords. If a command has more, the whole message is hidden.
 */
const MAX = { text: 512, compared: 64, secrets: 32 } as const;
const HIDDEN = "(secret)";

/**
 * Returns a short copy of an error's message with the passwords redacted, for logs and Events. Redis echoes the arguments of an
 * unknown command or an invalid ACL rule, and a hostile server can echo anything.
 */
function withoutSecrets(message: string, args: readonly string[]): string {
  const secrets = args.filter((one, at) => one !== "" && (ACL_PASSWORD.test(one) || BEFORE_PASSWORD.test(args[at - 1] ?? "")));
  return secrets.length > MAX.secrets ? HIDDEN : hide(message.replaceAll(/,? with args [^\n]*/g, ""), secrets);
}

/** Replaces the passwords in one pass, longest first. A second pass could replace parts of HIDDEN again. */
function hide(text: string, secrets: readonly string[]): string {
  const known = secrets
    .map((secret) => ({ start: secret.slice(0, MAX.compared), length: secret.length }))
    .sort((one, other) => other.length - one.length);
  let result = "";
  for (let at = 0; at < text.length && result.length <= MAX.text; ) {
    const secret = known.find(({ start }) => text.startsWith(start, at));
    result += secret === undefined ? text.charAt(at) : HIDDEN;
    at += secret?.length ?? 1;
  }
  // Copy the result to save memory: V8 stores a concatenated string as a tree of all its parts.
  return copyOf(short(result, MAX.text));
}
