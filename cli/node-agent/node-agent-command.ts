/** The hidden command `redis-ha node-agent`, which runs in the pods of the DaemonSet. */
import { Command } from "commander";
import { NODE_AGENT } from "../../model/names.ts";
import type { AgentFlags } from "../../node-agent/server.ts";
import { wholeNumber } from "../whole-number.ts";

export function nodeAgentCommand(): Command {
  return new Command("node-agent")
    .requiredOption("--node <name>", "the name of this node")
    .option("--address <ip>", "the address of the readiness probe and the metrics", "127.0.0.1")
    .option("--port <port>", "their port", wholeNumber, NODE_AGENT.port)
    .option("--netns-folder <path>", "the folder with the network namespaces of the pods", "/var/run/netns")
    .action(async (flags: AgentFlags) => (await import("../../node-agent/server.ts")).runAgent(flags));
}
