/** A folder in an S3 store. Keys are relative to the folder. Every failure of the store is a StoreError. */
import { hash } from "node:crypto";
import type { Readable } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import type { CompletedPart, S3 } from "@aws-sdk/client-s3";
import { type StoreLocation, shortLocation } from "../../model/settings/archive-settings.ts";
import { Client } from "./client.ts";
import { isSilence, StoreError, storeError } from "./errors.ts";
import { STORE } from "./limits.ts";

export interface Listed {
  readonly key: string;
  readonly bytes: number;
}

type Chunks = Iterable<Buffer> | AsyncIterable<Buffer>;
type Request<T> = (s3: S3, options: { abortSignal: AbortSignal }) => Promise<T>;

const timeFor = (bytes: number): number => STORE.answerMs + bytes / STORE.slowestBytesPerMs;

/** A bucket with Object Lock refuses an upload without a checksum, and this is the one that every store knows. */
const withMd5 = (Body: Buffer): { Body: Buffer; ContentMD5: string } => ({ Body, ContentMD5: hash("md5", Body, "base64") });

/** @param secretFolder has the files of a Secret; absent: the pod's workload identity */
export const openStore = (location: StoreLocation, secretFolder?: string): Store => new Store(location, secretFolder);

export class Store {
  readonly location: StoreLocation;
  /** for messages */
  readonly name: string;
  readonly #client: Client;
  readonly #root: string;
  /** whether the bucket keeps deleted objects, as far as its answers have shown */
  #versions: "kept" | "expire" | undefined;

  constructor(location: StoreLocation, secretFolder: string | undefined) {
    this.location = location;
    this.name = shortLocation(location);
    this.#client = new Client(location, secretFolder);
    this.#root = location.path && `${location.path}/`;
  }

  close(): void {
    this.#client.close();
  }

  /** Returns the objects whose keys begin with `prefix` and sort after `after`. */
  async list(prefix: string, signal?: AbortSignal, after?: string): Promise<Listed[]> {
    const query = { Bucket: this.location.bucket, Prefix: this.#root + prefix, StartAfter: after && this.#root + after };
    const found: Listed[] = [];
    let token: string | undefined;
    do {
      const page = await this.#askPatiently(
        (s3, options) => s3.listObjectsV2({ ...query, ContinuationToken: token }, options),
        signal,
      );
      token = page.IsTruncated ? page.NextContinuationToken : undefined;
      // The SDK takes any page with status 200 for an empty list.
      if (page.Name === undefined || (page.IsTruncated && !token))
        throw new StoreError("NoListing", `the store of ${this.name} does not answer like S3; check the option endpoint`);
      for (const { Key = "", Size = 0 } of page.Contents ?? []) found.push({ key: Key.slice(this.#root.length), bytes: Size });
    } while (token);
    return found;
  }

  /** Reads an object. A download that breaks after some progress goes on where it was. */
  async *get(key: string, signal?: AbortSignal): AsyncGenerator<Buffer, void> {
    for (let done = 0; ; ) {
      const start = done;
      const query = { ...this.#object(key), Range: start > 0 ? `bytes=${start}-` : undefined };
      const body = this.#noted(await this.#ask((s3, options) => s3.getObject(query, options), signal)).Body as Readable;
      const end = (): unknown => body.destroy();
      signal?.addEventListener("abort", end);
      const silence = setTimeout(end, STORE.answerMs).unref();
      try {
        for await (const chunk of body as AsyncIterable<Buffer>) {
          done += chunk.length;
          yield chunk;
          silence.refresh();
        }
        return;
      } catch (error) {
        if (done === start) throw storeError(this.name, error);
      } finally {
        clearTimeout(silence);
        signal?.removeEventListener("abort", end);
      }
    }
  }

  /**
   * Stores an object whole or not at all, with the memory of a few parts. Returns its size.
   * @param patienceMs how long a request is repeated while the store is away, for content that cannot be read again
   */
  async put(key: string, content: Chunks, signal?: AbortSignal, patienceMs = 0): Promise<number> {
    const object = this.#object(key);
    const created = { ...object, ServerSideEncryption: this.location.sse, SSEKMSKeyId: this.location.kmsKey };
    const failed = new AbortController();
    const abort = (): void => failed.abort();
    const ask = <T>(request: Request<T>, size: number): Promise<T> =>
      repeated(() => this.#ask(request, failed.signal, timeFor(size)), patienceMs, failed.signal);
    let UploadId: string | undefined;
    const upload = async (Body: Buffer, PartNumber: number): Promise<CompletedPart> => {
      // The parts share the link.
      const sharedBytes = Body.length * STORE.parallelParts;
      const part = { ...object, UploadId, PartNumber, ...withMd5(Body) };
      const { ETag } = await ask((s3, options) => s3.uploadPart(part, options), sharedBytes);
      return { ETag, PartNumber };
    };
    const parts: Promise<CompletedPart>[] = [];
    let bytes = 0;
    if (signal?.aborted) abort();
    signal?.addEventListener("abort", abort);
    try {
      for await (const Body of inParts(content)) {
        bytes += Body.length;
        if (bytes < STORE.partBytes) {
          await ask((s3, options) => s3.putObject({ ...created, ...withMd5(Body) }, options), bytes);
          return bytes;
        }
        UploadId ??= (await ask((s3, options) => s3.createMultipartUpload(created, options), 0)).UploadId;
        const part = upload(Body, parts.length + 1);
        // Its error is thrown when the part is awaited.
        part.catch(() => undefined);
        parts.push(part);
        await parts.at(-STORE.parallelParts);
      }
      const whole = { ...object, UploadId, MultipartUpload: { Parts: await Promise.all(parts) } };
      await ask((s3, options) => s3.completeMultipartUpload(whole, options), STORE.partBytes);
      return bytes;
    } catch (error) {
      abort();
      // If this fails too, `dropUploads` does it later.
      if (UploadId) this.#ask((s3, options) => s3.abortMultipartUpload({ ...object, UploadId }, options)).catch(() => undefined);
      throw error;
    } finally {
      signal?.removeEventListener("abort", abort);
    }
  }

  async delete(keys: readonly string[], signal?: AbortSignal): Promise<void> {
    for (let at = 0; at < keys.length; at += STORE.pageSize) {
      const objects = keys.slice(at, at + STORE.pageSize).map((key) => this.#object(key));
      const query = { Bucket: this.location.bucket, Delete: { Objects: objects.map(({ Key }) => ({ Key })), Quiet: true } };
      const answer = await this.#ask((s3, options) => s3.deleteObjects(query, options), signal).catch(() => undefined);
      if (answer !== undefined && !answer.Errors?.length) continue;
      // Some stores cannot delete many objects at once.
      for (const object of objects) await this.#ask((s3, options) => s3.deleteObject(object, options), signal);
    }
  }

  /** Frees the parts of uploads that began before `time` and never ended. No listing shows them, but they cost money. */
  async dropUploads(prefix: string, time: number, signal?: AbortSignal): Promise<void> {
    const query = { Bucket: this.location.bucket, Prefix: this.#root + prefix };
    const { Uploads = [] } = await this.#ask((s3, options) => s3.listMultipartUploads(query, options), signal);
    for (const { Key, UploadId } of Uploads.filter(({ Initiated }) => Number(Initiated) < time))
      await this.#ask((s3, options) => s3.abortMultipartUpload({ Bucket: query.Bucket, Key, UploadId }, options), signal);
  }

  /** Says so if deleted objects stay for ever. Never rejects. */
  async versionsWarning(signal?: AbortSignal): Promise<string | undefined> {
    if (this.#versions !== "kept") return undefined;
    const query = { Bucket: this.location.bucket };
    // Garage names a version for each object, and keeps none.
    const versioning = await this.#ask((s3, options) => s3.getBucketVersioning(query, options), signal).catch(() => undefined);
    const answer = await this.#ask((s3, options) => s3.getBucketLifecycleConfiguration(query, options), signal).catch(
      () => undefined,
    );
    const rules = (answer?.Rules ?? []).filter(
      ({ Status, Filter, Prefix }) =>
        Status === "Enabled" && !Filter?.Tag && !Filter?.And && `${this.#root}v1/`.startsWith(Filter?.Prefix ?? Prefix ?? ""),
    );
    const expire =
      rules.some((one) => one.NoncurrentVersionExpiration) && rules.some((one) => one.Expiration?.ExpiredObjectDeleteMarker);
    if (expire || (versioning !== undefined && versioning.Status === undefined)) {
      this.#versions = "expire";
      return undefined;
    }
    return (
      `the bucket of ${this.name} is versioned, so it keeps every merged piece and grows until listing fails. ` +
      "Add a lifecycle rule for noncurrent versions and expired delete markers, and allow s3:GetLifecycleConfiguration (docs/archive.md#stores)"
    );
  }

  /** Only the answer to a GET counts. R2 names a version for each PUT, keeps none, and shows its settings only to administrators. */
  #noted<T extends { readonly VersionId?: string | undefined }>(answer: T): T {
    if (answer.VersionId && answer.VersionId !== "null") this.#versions ??= "kept";
    return answer;
  }

  /** Waits long for a store that is slow, but not for one that is silent. */
  async #askPatiently<T>(request: Request<T>, signal?: AbortSignal): Promise<T> {
    const ended = new AbortController();
    const either = signal ? AbortSignal.any([signal, ended.signal]) : ended.signal;
    const probe = (): Promise<unknown> =>
      this.#ask((s3, options) => s3.headBucket({ Bucket: this.location.bucket }, options), either).catch(
        (error: StoreError) => isSilence(error.code) && ended.abort(),
      );
    const timer = setInterval(probe, STORE.probeMs);
    try {
      return await this.#ask(request, either, STORE.listMs);
    } finally {
      clearInterval(timer);
      ended.abort();
    }
  }

  #object(key: string): { Bucket: string; Key: string } {
    return { Bucket: this.location.bucket, Key: this.#root + key };
  }

  async #ask<T>(request: Request<T>, signal?: AbortSignal, withinMs: number = STORE.answerMs): Promise<T> {
    const limit = new AbortController();
    // The SDK ignores the signal while it fetches credentials.
    const ended = Promise.withResolvers<never>();
    const end = (): void => {
      limit.abort();
      ended.reject(limit.signal.reason);
    };
    let timer: NodeJS.Timeout | undefined;
    try {
      const s3 = await this.#client.get();
      signal?.throwIfAborted();
      signal?.addEventListener("abort", end);
      timer = setTimeout(end, withinMs);
      return await Promise.race([request(s3, { abortSignal: limit.signal }), ended.promise]);
    } catch (error) {
      throw storeError(this.name, error);
    } finally {
      clearTimeout(timer);
      signal?.removeEventListener("abort", end);
    }
  }
}

/** Repeats a request that fails for a passing reason, for up to `patienceMs` after its first failure. */
async function repeated<T>(request: () => Promise<T>, patienceMs: number, signal: AbortSignal): Promise<T> {
  let giveUpAt: number | undefined;
  for (;;) {
    try {
      return await request();
    } catch (error) {
      giveUpAt ??= performance.now() + patienceMs;
      if (!(error as StoreError).isTransient || signal.aborted || performance.now() >= giveUpAt) throw error;
      await sleep(STORE.retryMs, undefined, { signal }).catch(() => undefined);
    }
  }
}

/** Yields at least one part, and only the last is not full. */
async function* inParts(content: Chunks): AsyncGenerator<Buffer, void> {
  let part = Buffer.alloc(0);
  let filled = 0;
  for await (const chunk of content) {
    for (let at = 0; at < chunk.length; ) {
      if (filled === STORE.partBytes) {
        yield part;
        part = Buffer.allocUnsafe(STORE.partBytes);
        filled = 0;
      } else if (filled === part.length) part = Buffer.concat([part], Math.min(STORE.partBytes, 2 * (filled + chunk.length)));
      const count = chunk.copy(part, filled, at);
      at += count;
      filled += count;
    }
  }
  yield part.subarray(0, filled);
}
