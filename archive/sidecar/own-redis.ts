/** The Redis of the archiver's pod: the way to it, and the logins that it accepts. */
import { hash, timingSafeEqual } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { PLAYER } from "../../model/archive/archiver.ts";
import { TLS_FILES } from "../../model/names.ts";
import type { ArchiverSettings } from "../../model/settings/archive-settings.ts";
import { USER } from "../../model/users/separate-users.ts";
import { Connection, type Endpoint, infoOf, LinkError, type LinkProblem } from "../stream/connection.ts";
import { SIDECAR } from "./limits.ts";

/** What a client of the archiver may do: nothing, load a replay, or also give orders. */
export type Rights = "none" | "replicate" | "all";

export const DEFAULT_USER = "default";

export interface Certificate {
  readonly cert: string;
  readonly key: string;
}

const isSame = (one: string, other: string): boolean =>
  timingSafeEqual(hash("sha256", one, "buffer"), hash("sha256", other, "buffer"));

export class OwnRedis {
  /** the rights of a client that has not logged in */
  readonly anonymous: Rights;
  readonly #settings: ArchiverSettings;
  readonly #user: string;
  /** of that user, the last accepted one first. A password can change while the pod runs, and the handlers bring the new one */
  #passwords: readonly string[];

  constructor(settings: ArchiverSettings) {
    const password = settings.systemPassword ?? settings.password;
    this.#settings = settings;
    this.#user = settings.systemPassword === undefined ? DEFAULT_USER : USER.system;
    this.#passwords = password === undefined ? [] : [password];
    this.anonymous = password === undefined ? "all" : "none";
  }

  /** Reads the files each time, because they are renewed. Returns undefined without TLS. */
  certificate(): Certificate | undefined {
    const { tlsFolder } = this.#settings;
    if (tlsFolder === undefined) return undefined;
    const read = (name: string): string => readFileSync(join(tlsFolder, name), "utf8");
    return { cert: read(TLS_FILES.certificate), key: read(TLS_FILES.key) };
  }

  /** The CAs that the Redis trusts, if it demands a certificate of its clients (docker/boot/tls.sh). */
  authorityOfClients(): string | undefined {
    const { tlsFolder, workFolder } = this.#settings;
    const folder = join(dirname(workFolder), "redis");
    const demand = join(folder, "tls-auth-clients");
    if (tlsFolder === undefined || !existsSync(demand) || readFileSync(demand, "utf8").trim() !== "yes") return undefined;
    return readFileSync(join(folder, TLS_FILES.authority), "utf8");
  }

  readonly endpoint = (): Endpoint => {
    const { address: host = PLAYER.ip, port } = this.#settings;
    const certificate = this.certificate();
    // The connection never leaves the pod, and the server may still have the certificate of a former CA.
    const tls = certificate && { ...certificate, rejectUnauthorized: false };
    return { host, port, username: this.#user, passwords: this.#passwords, tls };
  };

  /** The Redis decides. While it gives no answer, the passwords that it accepted before are valid. */
  async login(username: string, password: string): Promise<Rights> {
    if (this.anonymous === "all") return "all";
    if (![this.#user, USER.system, USER.replica].includes(username)) return "none";
    const others = this.#passwords.filter((known) => !isSame(known, password));
    const isKnown = username === this.#user && others.length < this.#passwords.length;
    try {
      const signal = isKnown ? AbortSignal.timeout(SIDECAR.knownLoginMs) : undefined;
      (await Connection.open({ ...this.endpoint(), username, passwords: [password] }, signal)).close();
    } catch (error) {
      if (!isKnown) return "none";
      if (!(error instanceof LinkError && error.problem === "login")) return "all";
      this.#passwords = others;
      return "none";
    }
    if (username === this.#user) this.#passwords = [password, ...others].slice(0, SIDECAR.passwords);
    return username === USER.replica ? "replicate" : "all";
  }

  /** Why the archiver cannot use the Redis now. */
  async problem(): Promise<LinkProblem | undefined> {
    try {
      await infoOf(this.endpoint(), "server");
      return undefined;
    } catch (error) {
      return error instanceof LinkError ? error.problem : "unreachable";
    }
  }
}
