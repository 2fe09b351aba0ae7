/** The types of the comparison of two running servers, before one takes over from the other in an adoption or a release. */
import type { UserChange, UserRules } from "../users/acl-users.ts";

export interface Workload {
  readonly kind: "deployment" | "statefulset";
  readonly name: string;
}

/** How a pod's manifest starts its server. Values are checksums, because a command line can contain a password. */
export interface ServerStart {
  /** the pod's workload, such as `deployment` and `cache`; absent: it has none that is known */
  readonly workload?: Workload | undefined;
  readonly container: { readonly name: string; readonly index: number };
  readonly image: string;
  /** whether the user has given a `command`, `args` alone, or neither */
  readonly words: "command" | "args" | "none";
  /** the server's options on the command line and in variables, by name */
  readonly options: ReadonlyMap<string, string>;
  /** changes with all else that may configure the server: variables, scripts, ConfigMaps' names, checksum annotations */
  readonly sources: string;
  /** the folders of the container whose files outlive the pod */
  readonly volumes: readonly string[];
  /** the ConfigMaps and Secrets of the pod's volumes */
  readonly files: readonly { readonly kind: "configMaps" | "secrets"; readonly name: string }[];
  /** when the pod started, in ms since 1970. An init container may have read those files then */
  readonly startedAt: number;
}

export interface Module {
  readonly name: string;
  /** the path and the arguments of `loadmodule`; empty if the server does not show them, or if the module is built in */
  readonly load: readonly string[];
}

/** What a running server says about itself. A part is undefined if the server refuses the command. */
export interface ServerProfile {
  readonly version: string;
  /** it has save points or an append-only file */
  readonly saves: boolean;
  readonly settings: ReadonlyMap<string, string> | undefined;
  readonly users: UserRules | undefined;
  /** as in `UsersFact` */
  readonly unknownKinds?: readonly string[];
  readonly modules: readonly Module[] | undefined;
  /** whether clients may have changed these since the server started */
  readonly changed: { readonly settings: boolean; readonly users: boolean; readonly modules: boolean };
  /** whether CONFIG GET shows a password of the user `default` */
  readonly showsPassword?: boolean | undefined;
  readonly hasConfigFile: boolean;
  /** the path of that file; only a plain Redis shows it */
  readonly configFile: string | undefined;
  /** `BootReport.named` */
  readonly named: string | undefined;
  /** `BootReport.declaredUsers` */
  readonly declaredUsers: string | undefined;
  /** undefined: the pod could not be read */
  readonly start: ServerStart | undefined;
}

/** What happens with a difference that is neither redis-ha's own nor the user's wish. */
export type Verdict =
  /** the new server gets the old server's value */
  | "carry"
  /** the value is lost, which does not endanger data or clients. An Event says so */
  | "report"
  /** the old server keeps serving until a person has mended it */
  | "block";

export type Difference = { readonly verdict: Verdict; readonly name: string; readonly refusal?: string | undefined } & (
  | { readonly kind: "setting"; readonly old: string; readonly next: string }
  | { readonly kind: "module"; readonly load: readonly string[] }
  | ({ readonly kind: "user" } & UserChange)
  /** a server refuses the command `name`, so that part cannot be compared */
  | { readonly kind: "unread" }
  /** redis-ha does not carry these over, and shows only their names */
  | { readonly kind: "hidden setting" | "ACL line" }
);

/** The comparison of the servers of two pods, by their UIDs. */
export interface Comparison {
  readonly from: string;
  readonly to: string;
  /** undefined: a server or the API server has not answered yet */
  readonly result: ComparisonResult | undefined;
}

export interface ComparisonResult {
  readonly differences: readonly Difference[];
  /** the users of the old server, to find those that change during the hand-over */
  readonly users: UserRules | undefined;
  /** the path of the old server's configuration file, if the new server has started without one */
  readonly lostFile: string | undefined;
  /** the options with which the old server saves, where the new server differs */
  readonly saving: readonly (readonly [name: string, value: string])[];
  /** how the new pod starts */
  readonly start: ServerStart | undefined;
}

/** What has been tried about a difference. */
export interface Attempt {
  /** absent: the new server has accepted the value, or the difference has been reported */
  readonly refusal?: string | undefined;
  readonly isReported?: boolean;
}
