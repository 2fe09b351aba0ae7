import { busyboxBinary, serverBinaries } from "../servers/install.ts";
import { guardBinary } from "./guard-binary.ts";

/** Downloads the servers and compiles the guard before the first test, so that no test waits for them. */
export async function setup(): Promise<void> {
  await serverBinaries();
  await busyboxBinary();
  await guardBinary();
}
