/** The part of the package `ws` that this project uses. The package has no types. */
declare module "ws" {
  import { EventEmitter } from "node:events";
  import type { RequestOptions, Server } from "node:https";

  export class WebSocket extends EventEmitter {
    constructor(url: URL, protocols: string[], options: RequestOptions & { perMessageDeflate: boolean });
    readonly protocol: string;
    send(data: Uint8Array, sent: (error?: Error | null) => void): void;
    ping(): void;
    pause(): void;
    resume(): void;
    close(): void;
    terminate(): void;
  }

  export class WebSocketServer extends EventEmitter {
    constructor(options: { server: Server });
  }
}
