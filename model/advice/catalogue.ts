/** The catalogue of advice: `ADVICE.NAME(facts)` returns a piece with its text and its commands. */

import { ON_ACCESS } from "./access.ts";
import { ON_ADOPTION } from "./adoption.ts";
import type { Advice, Piece } from "./advice.ts";
import { ON_DATA } from "./data.ts";
import { ON_INSTALLATION } from "./installation.ts";
import { ON_NETWORK } from "./network.ts";
import { ON_PASSWORD_STEPS } from "./password-steps.ts";
import { ON_PODS } from "./pods.ts";
import { ON_PROTECTION } from "./protection.ts";
import { ON_RECOVERY } from "./recovery.ts";
import { ON_REFUSALS } from "./refusals.ts";
import { ON_RESOURCES } from "./resources.ts";
import { ON_SECRETS } from "./secrets.ts";
import { ON_SERVERS } from "./servers.ts";
import { ON_SERVICES } from "./services.ts";
import { ON_STATES } from "./states.ts";
import { ON_VERSIONS } from "./versions.ts";
import { ON_WORKLOADS } from "./workloads.ts";

export const PIECES = {
  ...ON_STATES,
  ...ON_INSTALLATION,
  ...ON_PODS,
  ...ON_NETWORK,
  ...ON_DATA,
  ...ON_RESOURCES,
  ...ON_PROTECTION,
  ...ON_RECOVERY,
  ...ON_REFUSALS,
  ...ON_ADOPTION,
  ...ON_SECRETS,
  ...ON_ACCESS,
  ...ON_PASSWORD_STEPS,
  ...ON_SERVERS,
  ...ON_SERVICES,
  ...ON_VERSIONS,
  ...ON_WORKLOADS,
};

export type AdviceName = keyof typeof PIECES;

type Catalogue = { readonly [Name in AdviceName]: (...facts: Parameters<(typeof PIECES)[Name]["word"]>) => Advice };

const named =
  (name: string, { word, ...marks }: Piece<never[]>) =>
  (...facts: never[]): Advice => {
    const wording = word(...facts);
    return { name, ...marks, ...(typeof wording === "string" ? { text: wording, commands: [] } : wording) };
  };

export const ADVICE = Object.fromEntries(Object.entries(PIECES).map(([name, piece]) => [name, named(name, piece)])) as Catalogue;
