/**
 * Stores a group's passwords encrypted in an annotation of the master Service, so that they survive a restart of
 * redis-ha. The key is in a Secret that is written once, so redis-ha needs no right to change Secrets (docs/design/security.md).
 */

import { createCipheriv, createDecipheriv, randomBytes } from "node:crypto";
import type { Kube } from "../../kube/client.ts";
import { undefinedIfNotFound } from "../../kube/error.ts";
import { PATH } from "../../kube/paths.ts";
import { readPart } from "../../kube/read-part.ts";
import type { Service } from "../../kube/types.ts";
import type { GroupId } from "../../model/facts.ts";
import { MARK, passwordKeyName } from "../../model/names.ts";
import type { SecretPlace } from "../../model/users/passwords.ts";
import { PASSWORDS_VERSION_LENGTH } from "../observe/services/service-fact.ts";
import type { GroupOptions } from "../observe/source.ts";
import { createSecret, NoPassword, PASSWORDS, readPassword } from "./password-secret.ts";

const ALGORITHM = "aes-256-gcm";
const LENGTH = { key: 32, nonce: 12, tag: 16 } as const;

/**
 * Keeps at most `PASSWORDS.most` passwords: the first ones and the last ones. The number is limited because redis-ha
 * opens a new connection for each password that it tries.
 */
export const limited = (passwords: readonly string[]): readonly string[] =>
  passwords.toSpliced(PASSWORDS.most / 2, passwords.length - PASSWORDS.most);

/** Validates a decrypted password. A tenant can read the encryption key, and so could forge the annotation. */
const isPassword = (one: unknown): one is string => typeof one === "string" && one.length <= PASSWORDS.bytes;

/** Returns the bytes, encrypted, in base64. */
export function encryptBytes(bytes: Buffer, key: Buffer): string {
  const nonce = randomBytes(LENGTH.nonce);
  const cipher = createCipheriv(ALGORITHM, key, nonce, { authTagLength: LENGTH.tag });
  const text = Buffer.concat([cipher.update(bytes), cipher.final()]);
  return Buffer.concat([nonce, cipher.getAuthTag(), text]).toString("base64");
}

/** Decrypts a text that `encryptBytes` made with this key. Throws for any other text. */
export function decryptBytes(text: string, key: Buffer): Buffer {
  const bytes = Buffer.from(text, "base64");
  const start = LENGTH.nonce + LENGTH.tag;
  const decipher = createDecipheriv(ALGORITHM, key, bytes.subarray(0, LENGTH.nonce), { authTagLength: LENGTH.tag });
  decipher.setAuthTag(bytes.subarray(LENGTH.nonce, start));
  return Buffer.concat([decipher.update(bytes.subarray(start)), decipher.final()]);
}

/** Returns the passwords, encrypted, in base64. */
export const encrypt = (passwords: readonly string[], key: Buffer): string =>
  encryptBytes(Buffer.from(JSON.stringify(passwords)), key);

/** Decrypts a text that `encrypt` made with this key. Returns no passwords for any other text. */
export function decrypt(text: string, key: Buffer): readonly string[] {
  try {
    const found: unknown = JSON.parse(decryptBytes(text, key).toString("utf8"));
    return Array.isArray(found) ? limited(found.filter(isPassword)) : [];
  } catch {
    return [];
  }
}

/**
 * The passwords that are stored on a master Service; empty if there are none, or if the key is gone. Rejects with the
 * API server's errors.
 */
export async function passwordsOn(kube: Kube, group: GroupId, service: Service | undefined): Promise<readonly string[]> {
  const text = service?.metadata?.annotations?.[MARK.passwords];
  const key = text === undefined ? undefined : await readKey(kube, group);
  return text === undefined || key === undefined ? [] : decrypt(text, key);
}

function withOnlyPasswords({ metadata }: Service): Service {
  const text = metadata?.annotations?.[MARK.passwords];
  return text === undefined ? {} : { metadata: { annotations: { [MARK.passwords]: text } } };
}

/** The group's encryption key; undefined: there is none. */
export async function readKey(kube: Kube, group: GroupId): Promise<Buffer | undefined> {
  const text = await readPassword(kube, group, placeOf(group)).catch((error: unknown) => {
    if (error instanceof NoPassword) return undefined;
    throw error;
  });
  const key = Buffer.from(text ?? "", "base64");
  return key.length === LENGTH.key ? key : undefined;
}

export async function readOrMakeKey(kube: Kube, group: GroupId): Promise<Buffer> {
  const present = await readKey(kube, group);
  if (present !== undefined) return present;
  const key = randomBytes(LENGTH.key);
  if (await createSecret(kube, group, key.toString("base64"), placeOf(group))) return key;
  const made = await readKey(kube, group);
  if (made === undefined)
    throw new Error(
      `Secret ${placeOf(group).name} has no valid encryption key. Delete the Secret, and redis-ha creates it again`,
    );
  return made;
}

const placeOf = ({ cluster }: GroupId): SecretPlace => ({ name: passwordKeyName(cluster), key: "key" });

const versionOf = (text: string | undefined): string | undefined => text?.slice(0, PASSWORDS_VERSION_LENGTH);

const same = (one: readonly string[], other: readonly string[]): boolean => JSON.stringify(one) === JSON.stringify(other);

export class KeptPasswords {
  readonly #options: Pick<GroupOptions, "kube" | "group" | "source">;
  /** the annotation as it was last read or written */
  #last: { readonly text: string | undefined; readonly passwords: readonly string[] } | undefined;

  constructor(options: Pick<GroupOptions, "kube" | "group" | "source">) {
    this.#options = options;
  }

  /** The stored passwords; empty if there are none, or if the key is gone. Rejects with the API server's errors. */
  async read(): Promise<readonly string[]> {
    const { kube, group, source } = this.#options;
    const path = PATH.services(group.namespace, source.masterServiceName());
    const service = await readPart(kube, path, withOnlyPasswords).catch(undefinedIfNotFound);
    const passwords = await passwordsOn(kube, group, service);
    this.#last = { text: service?.metadata?.annotations?.[MARK.passwords], passwords };
    return passwords;
  }

  /** Whether another process of redis-ha has written the annotation since this process last read or wrote it. */
  get changed(): boolean {
    return this.#version !== undefined && this.#version !== versionOf(this.#last?.text);
  }

  /** Whether exactly these passwords are stored, in this order. */
  holds(passwords: readonly string[]): boolean {
    const last = this.#last;
    return last?.text !== undefined && versionOf(last.text) === this.#version && same(passwords, last.passwords);
  }

  /** Replaces the stored passwords. Rejects with the API server's errors. */
  async write(passwords: readonly string[]): Promise<void> {
    const { kube, group, source } = this.#options;
    // Read the key each time: another process of redis-ha may have replaced a deleted Secret, with a new key.
    const text = encrypt(passwords, await readOrMakeKey(kube, group));
    const path = PATH.services(group.namespace, source.masterServiceName());
    const service = await kube.mergePatch<Service>(path, { metadata: { annotations: { [MARK.passwords]: text } } });
    this.#last = { text, passwords };
    source.learnService(service);
  }

  get #version(): string | undefined {
    const { source } = this.#options;
    return source.masterService(source.masterServiceName())?.passwordsVersion;
  }
}
