/** The messages between the handlers and their TLS process (docs/design/security.md). Each message is one line of JSON in a pipe. */
import type { Readable } from "node:stream";
import type { InspectedCertificate } from "../../../certs/group-certificate.ts";

/** The content of a TLS Secret, as PEM. */
export interface TlsMaterial {
  /** If `certificate` and `key` are absent, the client presents no certificate. */
  readonly certificate?: string;
  readonly key?: string;
  /** one or more CA certificates */
  readonly authority: string;
}

/** The certificates, key and names with which a client verifies a group's servers and authenticates itself. */
export interface Identity {
  readonly material: TlsMaterial;
  /** a server's certificate must be valid for one of these names */
  readonly names: readonly [string, ...string[]];
}

export interface Connect {
  readonly kind: "connect";
  readonly id: number;
  readonly namespace: string;
  readonly host: string;
  readonly port: number;
  /** the `id` of an earlier message `load` */
  readonly identity: number;
  /** true: do not verify the server's certificate, report its fingerprint, and close the connection */
  readonly onlyFingerprint: boolean;
}

export interface Inspect {
  readonly kind: "inspect";
  readonly id: number;
  readonly namespace: string;
  /** the arguments of `inspectGroupCertificate` */
  readonly data: Readonly<Record<string, string>>;
  readonly names: readonly string[];
  readonly nowMs: number;
}

/**
 * A command from the handlers for one connection. The TLS process forwards a limited amount of the server's data, then
 * stops reading and reports `paused`. The command `more` resumes the reading.
 */
export type Command =
  | { readonly kind: "write"; readonly id: number; readonly base64: string }
  | { readonly kind: "more" | "end" | "destroy"; readonly id: number };

/** A message to the TLS process. */
export type Request =
  | Connect
  | Inspect
  | Command
  | ({ readonly kind: "load"; readonly id: number } & Identity)
  | { readonly kind: "unload"; readonly id: number }
  | { readonly kind: "ping" };

export interface Failure {
  readonly message: string;
  readonly code?: string | undefined;
}

/**
 * A message about the connection or the inspection with this `id`. `memory` says how many more bytes the connection
 * needs. After `closed` or `inspected`, no more messages with this `id` follow.
 */
export type Answer = { readonly id: number } & (
  | { readonly kind: "memory"; readonly bytes: number }
  | { readonly kind: "secure"; readonly fingerprint?: string | undefined }
  | { readonly kind: "data"; readonly base64: string }
  | { readonly kind: "written" | "paused" }
  | { readonly kind: "closed"; readonly error?: Failure | undefined }
  | { readonly kind: "inspected"; readonly result?: InspectedCertificate | undefined }
);

/**
 * The TLS process sends a marker before and after each piece of work for a namespace. `rss` is the resident memory of
 * the TLS process, in bytes.
 */
export type Marker =
  | { readonly kind: "enter"; readonly namespace: string; readonly rss: number }
  | { readonly kind: "leave"; readonly rss: number };

/** A message from the TLS process. */
export type Report = Answer | Marker | { readonly kind: "pong" } | { readonly kind: "over-budget"; readonly namespace: string };

/** The text of a message in the pipe. */
export const encode = (message: Request | Report): string => `${JSON.stringify(message)}\n`;

/** Calls `receive` for each message. Ignores an incomplete last line, which a killed process can leave. */
export function readMessages<T extends Request | Report>(pipe: Readable, receive: (message: T) => void): void {
  let rest = "";
  pipe.setEncoding("utf8").on("data", (text: string) => {
    const lines = (rest + text).split("\n");
    rest = lines.pop() ?? "";
    for (const line of lines) receive(JSON.parse(line) as T);
  });
}
