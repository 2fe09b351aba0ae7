/** Real MinIO and Garage processes on loopback, each with one bucket. */
import { type ChildProcess, execFile, spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { CreateBucketCommand, ListObjectsV2Command, S3Client } from "@aws-sdk/client-s3";
import { SECRET_FILES, type StoreLocation } from "../../../model/settings/archive-settings.ts";
import { condaPrefix } from "../../../scripts/cluster/build/conda.ts";
import { MINIO } from "../../../scripts/cluster/object-store.ts";
import { until } from "../../boot/wait.ts";
import { reserveNetwork } from "../../servers/network.ts";
import { PATIENCE_MS } from "./redis.ts";

process.env.AWS_EC2_METADATA_DISABLED = "true";
// The stores are on loopback, which the machine's proxy cannot reach.
process.env.no_proxy = `${process.env.no_proxy ?? process.env.NO_PROXY ?? ""},localhost,127.0.0.0-127.255.255.255`;

const PACKAGES = { minio: MINIO, garage: { garage: "2.2.0" } } as const;
export type StoreKind = keyof typeof PACKAGES;
export const STORE_KINDS = Object.keys(PACKAGES) as StoreKind[];

const REGION = "us-east-1";
const hex = (bytes: number): string => randomBytes(bytes).toString("hex");
const succeeds = (what: string, step: () => Promise<unknown>): Promise<unknown> =>
  until(what, () => step().catch(() => false), PATIENCE_MS);

export async function startStore(kind: StoreKind = "minio"): Promise<StoreServer> {
  const program = join(await condaPrefix(PACKAGES[kind]), "bin", kind);
  const server = new StoreServer(kind, program, `${await reserveNetwork()}.1`, await mkdtemp(join(tmpdir(), "redis-ha-store-")));
  try {
    await server.create();
    return server;
  } catch (error) {
    await server[Symbol.asyncDispose]();
    throw error;
  }
}

export class StoreServer implements AsyncDisposable {
  readonly host: string;
  readonly port: number = 9000;
  readonly endpoint: string;
  readonly bucket: string = "archive";
  readonly credentials = { accessKeyId: `GK${hex(12)}`, secretAccessKey: hex(32) };
  /** has the credentials, like a mounted Secret */
  readonly secretFolder: string;
  /** the test's own client */
  readonly client: S3Client;
  readonly #kind: StoreKind;
  readonly #program: string;
  readonly #folder: string;
  readonly #key = randomBytes(32);
  #process: ChildProcess | undefined;

  constructor(kind: StoreKind, program: string, host: string, folder: string) {
    this.#kind = kind;
    this.#program = program;
    this.#folder = folder;
    this.host = host;
    this.endpoint = `http://${host}:${this.port}`;
    this.secretFolder = join(folder, "secret");
    this.client = new S3Client({
      endpoint: this.endpoint,
      region: REGION,
      forcePathStyle: true,
      credentials: { ...this.credentials },
      maxAttempts: 1,
      requestChecksumCalculation: "WHEN_REQUIRED",
      responseChecksumValidation: "WHEN_REQUIRED",
    });
  }

  /** A place in the bucket; without `path`, a new one. */
  location(path: string = hex(4)): StoreLocation {
    return { kind: "s3", bucket: this.bucket, path, endpoint: this.endpoint, region: REGION, pathStyle: true };
  }

  async create(): Promise<void> {
    const { accessKeyId, secretAccessKey } = this.credentials;
    await mkdir(this.secretFolder);
    await writeFile(join(this.secretFolder, SECRET_FILES.accessKeyId), accessKeyId);
    await writeFile(join(this.secretFolder, SECRET_FILES.secretAccessKey), secretAccessKey);
    await this.#spawn();
    if (this.#kind === "garage") {
      await succeeds("Garage", () => this.garage("status"));
      await this.garage("layout", "assign", "-z", "test", "-c", "10G", (await this.garage("node", "id", "-q")).slice(0, 16));
      await this.garage("layout", "apply", "--version", "1");
      await this.garage("key", "import", "--yes", accessKeyId, secretAccessKey);
      await this.garage("bucket", "create", this.bucket);
      await this.garage("bucket", "allow", "--read", "--write", this.bucket, "--key", accessKeyId);
    } else await succeeds("MinIO", () => this.client.send(new CreateBucketCommand({ Bucket: this.bucket })));
  }

  /** Starts again after `kill`, with the same data. */
  async start(): Promise<void> {
    await this.#spawn();
    await succeeds("the bucket", () => this.client.send(new ListObjectsV2Command({ Bucket: this.bucket })));
  }

  /** A stalled store keeps its connections, and answers nothing. */
  setStalled(isStalled: boolean): void {
    this.#process?.kill(isStalled ? "SIGSTOP" : "SIGCONT");
  }

  async kill(): Promise<void> {
    if (this.#process?.kill("SIGKILL")) await once(this.#process, "exit");
  }

  /** Runs a command of Garage's administration. */
  async garage(...args: string[]): Promise<string> {
    return (await promisify(execFile)(this.#program, ["-c", join(this.#folder, "garage.toml"), ...args])).stdout;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.client.destroy();
    await this.kill();
    await rm(this.#folder, { recursive: true, force: true });
  }

  async #spawn(): Promise<void> {
    const [folder, address] = [this.#folder, `${this.host}:${this.port}`];
    if (this.#kind === "minio") {
      const env = {
        HOME: folder,
        MINIO_DOMAIN: "s3.localhost",
        MINIO_ROOT_USER: this.credentials.accessKeyId,
        MINIO_ROOT_PASSWORD: this.credentials.secretAccessKey,
        MINIO_KMS_SECRET_KEY: `test-key:${this.#key.toString("base64")}`,
        MINIO_UPDATE: "off",
        MINIO_BROWSER: "off",
      };
      this.#process = spawn(this.#program, ["server", join(folder, "data"), "--address", address], { env, stdio: "ignore" });
      return;
    }
    const settings = `
      metadata_dir = "${folder}/meta"
      data_dir = "${folder}/data"
      db_engine = "sqlite"
      replication_factor = 1
      rpc_bind_addr = "${this.host}:3901"
      rpc_public_addr = "${this.host}:3901"
      rpc_secret = "${this.#key.toString("hex")}"
      [s3_api]
      s3_region = "${REGION}"
      api_bind_addr = "${address}"`;
    await writeFile(join(folder, "garage.toml"), settings);
    this.#process = spawn(this.#program, ["-c", join(folder, "garage.toml"), "server"], { stdio: "ignore" });
  }
}
