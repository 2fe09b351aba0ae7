/** The options that both `install` and `images` have. */
import { InvalidArgumentError, Option } from "commander";
import { wholeNumber } from "../whole-number.ts";
import { DEFAULT_NETWORK } from "./webhook-network.ts";

export interface SharedFlags {
  pullSecret?: string;
  webhookPort?: number;
  hostNetwork?: boolean;
}

export const sharedOptions = (): Option[] => [
  new Option(
    "--pull-secret <name>",
    "pull Secret in redis-ha's and each group's namespace; '' for none (default: as installed)",
  ).argParser(secretName),
  new Option(
    "--webhook-port <port>",
    `port of the webhook's pods; 10250 for private GKE (default: as installed, else ${DEFAULT_NETWORK.port})`,
  ).argParser(wholeNumber),
  new Option("--host-network", "run the webhook in the host network, as for EKS with an overlay (default: as installed)"),
  new Option("--no-host-network", "use the pod network again"),
];

/** The flags as words of a command line. */
export const sharedWords = ({ pullSecret, webhookPort, hostNetwork }: SharedFlags): string[] => [
  ...(pullSecret === undefined ? [] : [`--pull-secret=${pullSecret}`]),
  ...(webhookPort === undefined ? [] : [`--webhook-port=${webhookPort}`]),
  ...(hostNetwork === undefined ? [] : [hostNetwork ? "--host-network" : "--no-host-network"]),
];

function secretName(text: string): string {
  if (/^([a-z\d]([a-z\d.-]{0,251}[a-z\d])?)?$/.test(text)) return text;
  throw new InvalidArgumentError("give the name of one Secret, without its namespace.");
}
