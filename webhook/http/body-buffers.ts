/**
 * Provides the buffers for request bodies. Large bodies reuse one buffer, because a few megabytes of new buffers
 * trigger a full garbage collection. One collection takes as long as answering a large AdmissionReview.
 */

export interface BodyBuffer {
  /** its contents are arbitrary, and can be those of an earlier body */
  readonly bytes: Buffer;
  /** call it when `bytes` is no longer used; calling it again does no harm */
  readonly release: () => void;
}

/**
 * Returns a function that provides a buffer with the given length. Lengths above `least` and up to `most` get the
 * shared buffer, if it is free. The shared buffer is allocated at its first use.
 */
export function bodyBuffers(least: number, most: number): (length: number) => BodyBuffer {
  let shared: Buffer | undefined;
  let holder: symbol | undefined;
  return (length) => {
    if (length <= least || length > most || holder !== undefined) return { bytes: Buffer.allocUnsafe(length), release: noop };
    shared ??= Buffer.allocUnsafeSlow(most);
    const own = Symbol();
    holder = own;
    const release = (): void => {
      if (holder === own) holder = undefined;
    };
    return { bytes: shared.subarray(0, length), release };
  };
}

const noop = (): void => undefined;
