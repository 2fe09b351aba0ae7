/** The part of the package `ws` that exec.ts and port-forward.ts use. The package has no types. */
declare module "ws" {
  import { EventEmitter } from "node:events";
  import type { RequestOptions } from "node:https";

  export class WebSocket extends EventEmitter {
    constructor(url: URL, protocols: string[], options: RequestOptions & { perMessageDeflate: boolean });
    readonly protocol: string;
    send(data: Uint8Array, sent: (error?: Error | null) => void): void;
    ping(): void;
    pause(): void;
    resume(): void;
    terminate(): void;
  }
}
