/**
 * Asks a pod's server for a snapshot as a replica does. The pod only passes the bytes on, so this needs no other right than
 * to run a command there.
 */
import { once } from "node:events";
import { duplexPair } from "node:stream";
import { type Endpoint, LinkError } from "../../archive/stream/connection.ts";
import { Link } from "../../archive/stream/link.ts";
import { REDIS_PORT } from "../../model/names.ts";
import type { Target } from "../target.ts";
import { withBootScripts } from "./boot-scripts.ts";
import type { Member } from "./group.ts";
import { lastLines } from "./in-pod.ts";
import { serverOf } from "./keys/connect.ts";
import { runInShell } from "./pod-shell.ts";

const RELAY = withBootScripts('exec nc "$HA_LOCAL" "$HA_PORT"');

/**
 * The bytes of an RDB file.
 * @param version of the Valkey that is to load the file
 * @throws LinkError
 */
export async function* relayedSnapshot(
  target: Target,
  member: Member,
  version: string,
  signal: AbortSignal,
): AsyncGenerator<Buffer, void> {
  const { place, port = REDIS_PORT, login, certificate } = await serverOf(target, member);
  const [own, pods] = duplexPair();
  const done = new AbortController();
  // Once the reader has given up, nothing drains the stream, and the connection to the pod would keep the program alive.
  const stdout = async (piece: Buffer): Promise<void> => {
    if (!pods.write(piece)) await once(pods, "drain", { signal: done.signal });
  };
  let failure: unknown;
  runInShell(target, place, RELAY, {
    stdin: pods.iterator({ destroyOnReturn: false }),
    stdout,
    signal: AbortSignal.any([signal, done.signal]),
  })
    .then(({ errors }) => {
      if (errors !== "") throw new LinkError("unreachable", lastLines(errors));
    })
    .catch((error: unknown) => {
      failure = error;
    })
    .finally(() => pods.end());
  const endpoint: Endpoint = {
    host: place.pod,
    port,
    stream: own,
    username: login?.username,
    passwords: login?.password ? [login.password] : [],
    // The API server vouches for the pod. The server's certificate may still be that of a former CA.
    tls: certificate && { ...certificate, rejectUnauthorized: false },
  };
  try {
    yield* (await Link.open(endpoint, { snapshotOnly: true, asClient: true, version, signal })).snapshot();
  } catch (error) {
    signal.throwIfAborted();
    throw failure ?? error;
  } finally {
    done.abort();
    pods.destroy();
  }
}
