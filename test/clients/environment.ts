/** The environment in which the clients run: a real cluster, or two servers on this machine behind a relay. */
import type { Target } from "../../scripts/writer/resp.ts";

export interface Environment {
  readonly kind: "cluster" | "local";
  /** the details of the setup that are stored with the results, such as the image and the number of nodes */
  readonly about: Readonly<Record<string, string | number>>;
  readonly target: Target;
  /** the possible faults, with a description */
  readonly faults: Readonly<Record<string, string>>;
  /** the command line that runs a client program in this environment */
  place(command: readonly string[]): string[];
  /** Ends a fault that stayed, prepares the next one, and waits until the group is healthy. */
  calm(next: string): Promise<void>;
  /** Causes the fault, undoes it if necessary, and returns when the group is healthy again, or at once if the fault stays. */
  fault(name: string): Promise<"stays" | "over">;
  /** Returns the keys that the master does not have. */
  missing(keys: readonly string[]): Promise<string[]>;
  /** Describes each client that is still connected to a replica and whose last command was a write. */
  strays(): Promise<string[]>;
  flush(): Promise<void>;
  close(): Promise<void>;
}

/** The lines of CLIENT LIST that belong to writers: normal clients whose last command was SET. */
export function writersIn(clientList: string): string[] {
  return clientList.split("\n").filter((line) => / flags=N .* cmd=set /.test(line));
}
