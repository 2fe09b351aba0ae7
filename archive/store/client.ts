/** Makes the SDK's client from the files of a Secret, and makes a new one when they change. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { createSecureContext, rootCertificates } from "node:tls";
import type { S3 } from "@aws-sdk/client-s3";
import { SECRET_FILES, type StoreLocation, shortLocation } from "../../model/settings/archive-settings.ts";
import { StoreError } from "./errors.ts";
import { STORE } from "./limits.ts";

export class Client {
  readonly #location: StoreLocation;
  readonly #folder: string | undefined;
  #current: { readonly secret: string; readonly s3: S3 } | undefined;

  constructor(location: StoreLocation, secretFolder: string | undefined) {
    this.#location = location;
    this.#folder = secretFolder;
  }

  async get(): Promise<S3> {
    // An archiver that neither records nor plays does not pay for the SDK's memory.
    const { S3 } = await import("@aws-sdk/client-s3");
    const [accessKeyId, secretAccessKey] = [this.#read("accessKeyId"), this.#read("secretAccessKey")];
    const [sessionToken, authority] = [this.#read("sessionToken"), this.#read("authority")];
    const secret = JSON.stringify([accessKeyId, secretAccessKey, sessionToken, authority]);
    if (this.#current?.secret === secret) return this.#current.s3;

    // A Secret with only a CA goes with the workload identity.
    const usesIdentity = this.#folder === undefined || (authority !== "" && accessKeyId === "" && secretAccessKey === "");
    if (!usesIdentity && !(accessKeyId && secretAccessKey))
      throw this.#unusable(`is missing, or lacks the key ${SECRET_FILES[accessKeyId ? "secretAccessKey" : "accessKeyId"]}`);
    const { endpoint, region, pathStyle } = this.#location;
    const quiet = (): void => undefined;
    const s3 = new S3({
      ...(endpoint === undefined ? { followRegionRedirects: true } : { endpoint }),
      ...(usesIdentity ? {} : { credentials: { accessKeyId, secretAccessKey, ...(sessionToken ? { sessionToken } : {}) } }),
      region: region ?? (process.env.AWS_REGION || process.env.AWS_DEFAULT_REGION || "us-east-1"),
      forcePathStyle: pathStyle,
      // Several stores fail with the SDK's own checksums. The signature covers the content.
      requestChecksumCalculation: "WHEN_REQUIRED",
      responseChecksumValidation: "WHEN_REQUIRED",
      // With this header, the SDK sends a large body through an agent of its own, which lacks the CA.
      expectContinueHeader: false,
      logger: { debug: quiet, info: quiet, warn: quiet, error: quiet },
      requestHandler: {
        connectionTimeout: STORE.connectMs,
        httpAgent: { proxyEnv: process.env },
        httpsAgent: {
          proxyEnv: process.env,
          ...(authority ? { secureContext: createSecureContext({ ca: [...rootCertificates, authority] }) } : {}),
        },
      },
    });
    // The former client is not destroyed, because it may be in the middle of a request.
    this.#current = { secret, s3 };
    return s3;
  }

  close(): void {
    this.#current?.s3.destroy();
    this.#current = undefined;
  }

  #read(key: keyof typeof SECRET_FILES): string {
    try {
      return this.#folder === undefined ? "" : readFileSync(join(this.#folder, SECRET_FILES[key]), "utf8").trim();
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      if (code === "ENOENT") return "";
      throw this.#unusable(`cannot be read (${code})`);
    }
  }

  #unusable(why: string): StoreError {
    return new StoreError("NoSecret", `the Secret for ${shortLocation(this.#location)} ${why}`);
  }
}
