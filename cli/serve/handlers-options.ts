/** From the flags of `redis-ha serve` to the options of the handlers. The simulator uses it too, and so runs what is shipped. */

import { withOwnBindings } from "../../handlers/act/objects/own-bindings.ts";
import type { HandlersOptions } from "../../handlers/options.ts";
import { handlersAccount } from "../../model/names.ts";
import type { ServeFlags } from "./serve-flags.ts";

export type HandlersFlags = Pick<
  ServeFlags,
  "namespace" | "watchNamespace" | "handlersFor" | "watchSecrets" | "rebalance" | "forbid"
>;

/** What belongs to the process that runs the handlers. */
export type HandlersProcess = Required<
  Pick<HandlersOptions, "kube" | "reporter" | "log" | "metrics" | "identity" | "isEarlierProcess">
>;

export function handlersOptions(flags: HandlersFlags, ofProcess: HandlersProcess): HandlersOptions {
  const { namespace, watchNamespace, handlersFor, watchSecrets = false, rebalance = true, forbid = new Set() } = flags;
  return {
    ...ofProcess,
    kube: withOwnBindings(ofProcess.kube, namespace, handlersAccount(handlersFor)),
    namespace,
    watchNamespace,
    handlersFor,
    watchSecrets,
    rebalance,
    forbidden: forbid,
  };
}
