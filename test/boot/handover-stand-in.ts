/** A stand-in for the three servers and sentinels of a case of test/handover-cases.ts. */
import { SENTINEL_PORT } from "../../model/names.ts";
import { TRANSFER } from "../../model/timing.ts";
import { type HandoverCase, OLD_MASTER } from "../handover-cases.ts";

export const IPS = ["10.0.0.1", "10.0.0.2", "10.0.0.3"] as const;
const [MASTER, FIRST, SECOND] = IPS;

export class StandInGroup {
  /** in the words of STEPS_TO_REQUEST */
  readonly steps: string[] = [];
  /** the old master's settings */
  readonly settings = new Map<string, string>();
  readonly #case: HandoverCase;
  #askedSentinel: string | undefined;
  #isPaused = false;
  #follows = false;

  constructor(one: HandoverCase) {
    this.#case = one;
  }

  get oldMaster(): HandoverCase["oldMaster"] {
    if (this.#follows) return "follows";
    return this.#isPaused ? "stays held" : "takes writes";
  }

  /** Returns undefined for no answer. */
  answer(ip: string, port: number, command: readonly string[]): unknown {
    const words = command.join(" ").toLowerCase();
    if (port === SENTINEL_PORT) return this.#ofSentinel(ip, words);
    return ip === MASTER ? this.#ofMaster(words) : this.#ofReplica(ip, words);
  }

  #ofSentinel(ip: string, words: string): unknown {
    const { reply = "OK", sentinel } = this.#case;
    if (ip === this.#askedSentinel && sentinel === "stalls") return undefined;
    if (words.startsWith("sentinel failover")) {
      this.steps.push("request");
      this.#askedSentinel = ip;
      return reply === "NOGOODSLAVE" ? new Error(reply) : reply || undefined;
    }
    if (words.startsWith("sentinel replicas"))
      return [FIRST, SECOND].map((one) => ["name", one, "ip", one, "port", "6379", "flags", "slave"]);
    return ["ip", MASTER, "port", "6379", "config-epoch", "7", "flags", "master", "num-other-sentinels", "2"];
  }

  #ofReplica(ip: string, words: string): unknown {
    const { replid, offset, isSilent } = { ...OLD_MASTER, ...(ip === SECOND ? this.#case.replica : {}) };
    if (isSilent) return undefined;
    const isPromoted = ip === FIRST && this.#askedSentinel !== undefined && this.#case.sentinel === "promotes";
    if (words === "role") return [isPromoted ? "master" : "slave"];
    return words.startsWith("info") ? `master_replid:${replid}\r\nslave_repl_offset:${offset}\r\nslave_priority:100\r\n` : "OK";
  }

  #ofMaster(words: string): unknown {
    const [, , name = "", value = ""] = words.split(" ");
    if (words === "role") return [this.#follows ? "slave" : "master"];
    if (words === "client list") return "id=1 name= idle=0 flags=N";
    if (words.startsWith("client kill")) return 0;
    if (words.startsWith("publish")) return this.#isPaused ? undefined : 0;
    if (words.startsWith("config get")) return [name, this.settings.get(name) ?? "0"];
    if (words.startsWith("info")) return masterInfo();
    if (words.startsWith("config set")) this.settings.set(name, value);
    this.#change(words);
    return "OK";
  }

  #change(words: string): void {
    if (words.startsWith("client pause")) {
      this.#isPaused = true;
      this.steps.push(words.includes(String(TRANSFER.holdMs)) ? "long pause" : "short pause");
    }
    if (words === "client unpause") this.#isPaused = false;
    if (words === "config set min-replicas-max-lag 0") this.steps.push("marker");
    if (words === `replicaof ${FIRST} 6379`) this.#follows = true;
  }
}

function masterInfo(): string {
  const listed = [FIRST, SECOND].map((ip, at) => `slave${at}:ip=${ip},port=6379,state=online,offset=1,lag=0`);
  const lines = ["role:master", ...listed, `master_replid:${OLD_MASTER.replid}`, `master_repl_offset:${OLD_MASTER.offset}`];
  return `${lines.join("\r\n")}\r\n`;
}
