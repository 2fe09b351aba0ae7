/**
 * With `auth: container`, keeps a Secret equal to the password of the newest pod's container. Sentinels, hooks and the
 * archiver read it there, as in any other group (docs/design/security.md).
 *
 * A manifest can have several texts that look like the password, and only an adoption can try them on a running server. So
 * the Secret also keeps where the password was found (`where`), and which likelier place that server has refused
 * (`refusedGuess`). Later updates then read the same place, although no server can be asked any more.
 */
import { undefinedIfNotFound } from "../../kube/error.ts";
import { PATH } from "../../kube/paths.ts";
import type { Secret } from "../../kube/types.ts";
import type { PodFact } from "../../model/facts.ts";
import { ANNOTATION, INSTEAD_OF_KEY, passwordCopyName, SECRET_KEY, SOURCE_KEY } from "../../model/names.ts";
import { REASON } from "../../model/reasons.ts";
import { at, type JsonObject, named } from "../../webhook/json.ts";
import type { KeyReference, ServerInPod } from "../../webhook/pod/password-source.ts";
import type { GroupNotifier } from "../act/notifier.ts";
import { createObject } from "../act/objects/write.ts";
import type { GroupOptions } from "../observe/source.ts";
import { askPlainServer } from "./ask-plain-server.ts";
import { UnknownPassword } from "./container-password.ts";
import { choosePassword, type FoundPassword } from "./password-readings.ts";
import { PASSWORDS } from "./password-secret.ts";

type Options = Pick<GroupOptions, "kube" | "group" | "source" | "cpu" | "replies">;

const decoded = (text: string): string => Buffer.from(text, "base64").toString("utf8");
const encoded = (text: string): string => Buffer.from(text).toString("base64");

/** The pod whose container decides the password. */
export const decidingPod = (pods: readonly PodFact[]): PodFact | undefined =>
  pods
    .filter(
      ({ hasRedis, ended, terminating, settings }) => settings.auth.kind === "container" && hasRedis && !ended && !terminating,
    )
    .toSorted((one, other) => other.createdAt - one.createdAt)[0];

export class PasswordCopy {
  readonly #options: Options;
  readonly #notifier: GroupNotifier;
  readonly #name: string;

  constructor(options: Options, notifier: GroupNotifier) {
    this.#options = options;
    this.#notifier = notifier;
    this.#name = passwordCopyName(options.group.cluster);
  }

  /** Returns undefined if there is no copy. */
  async read(): Promise<FoundPassword | undefined> {
    const data = await this.#data(PATH.secrets(this.#options.group.namespace, this.#name));
    if (data === undefined) return undefined;
    const text = (key: string): string => decoded(data[key] ?? "");
    return { password: text(SECRET_KEY), where: text(SOURCE_KEY), refusedGuess: text(INSTEAD_OF_KEY) || undefined };
  }

  /**
   * Brings the copy up to date, and returns the group's password ("": none). Rejects with the API server's errors, and
   * with UnknownPassword if no pod runs whose password could stay.
   * @param inUse the password of the running pods; undefined: none runs
   */
  async update(pods: readonly PodFact[], inUse: string | undefined): Promise<string> {
    const copy = await this.read();
    const pod = decidingPod(pods);
    if (pod === undefined && copy !== undefined) return copy.password;
    const wanted = await this.#find(pod, inUse, copy).catch((error: unknown): FoundPassword => {
      if (!(error instanceof UnknownPassword) || inUse === undefined) throw error;
      const message = `${error.message}. Clients log in as before. ${error.help ?? `Correct that, or set ${ANNOTATION.auth}`}`;
      this.#notifier.raise({ reason: REASON.PasswordNotChanged, message }, this.#name);
      return { password: inUse, where: copy?.where ?? "the running pods", refusedGuess: copy?.refusedGuess };
    });
    const isCurrent =
      wanted.password === copy?.password && wanted.where === copy.where && wanted.refusedGuess === copy.refusedGuess;
    if (!isCurrent) await this.#write(wanted, copy === undefined);
    return wanted.password;
  }

  async #find(pod: PodFact | undefined, inUse: string | undefined, copy: FoundPassword | undefined): Promise<FoundPassword> {
    if (pod === undefined) throw new UnknownPassword("the group has no Redis pod that shows the password");
    const server = await this.#serverOf(pod);
    const accepts = inUse === undefined && this.#adoptsWithoutTls(pod) ? await askPlainServer(this.#options) : undefined;
    const found = await choosePassword(server, (reference) => this.#readKey(reference), accepts, copy);
    if (Buffer.byteLength(found.password) > PASSWORDS.bytes)
      throw new UnknownPassword(`the password in ${found.where} has more than ${PASSWORDS.bytes} bytes`);
    if (inUse !== undefined && (inUse === "") !== (found.password === ""))
      throw new UnknownPassword(
        `the server's password was ${inUse === "" ? "added" : "removed"}, but pods with and without one cannot replicate from each other (docs/password.md, "Add a password to a running group")`,
      );
    this.#notifier.clear(REASON.PasswordNotChanged, this.#name);
    return found;
  }

  /** A group with TLS sends no password without it, so it cannot try any. */
  #adoptsWithoutTls({ settings }: PodFact): boolean {
    const { source } = this.#options;
    if (settings.adoption === undefined || settings.tlsSecret !== undefined) return false;
    return source.masterService(source.masterServiceName())?.record === undefined;
  }

  /** The watch drops the user's arguments and variables, so this asks for the whole pod. */
  async #serverOf({ name, settings }: PodFact): Promise<ServerInPod> {
    const { kube, group } = this.#options;
    const query = { fieldSelector: `metadata.name=${name}` };
    const { items } = await kube.list<JsonObject>(PATH.pods(group.namespace), { query, inTurns: true });
    const container = named(at(items[0], "spec", "containers"), settings.container ?? "")?.object;
    if (container === undefined) throw new Error(`the Redis container of pod ${name} was not found`);
    return { pod: { spec: at(items[0], "spec") }, container };
  }

  async #readKey({ kind, name, key, optional }: KeyReference): Promise<string | undefined> {
    const { namespace } = this.#options.group;
    const data = await this.#data(kind === "Secret" ? PATH.secrets(namespace, name) : PATH.configMaps(namespace, name));
    if (data === undefined && !optional) throw new UnknownPassword(`${kind} ${name}, which the pods name, does not exist`);
    const text = at(data, key);
    if (typeof text !== "string") return undefined;
    return kind === "Secret" ? decoded(text) : text;
  }

  #data(path: string): Promise<Secret["data"]> {
    return this.#options.kube.get<Secret>(path).then(({ data }) => data ?? {}, undefinedIfNotFound);
  }

  async #write({ password, where, refusedGuess }: FoundPassword, isNew: boolean): Promise<void> {
    const { kube, group } = this.#options;
    const data = {
      [SOURCE_KEY]: encoded(where),
      ...(password === "" ? {} : { [SECRET_KEY]: encoded(password) }),
      ...(refusedGuess === undefined ? {} : { [INSTEAD_OF_KEY]: encoded(refusedGuess) }),
    };
    if (!isNew)
      await kube.mergePatch(PATH.secrets(group.namespace, this.#name), {
        data: { [SECRET_KEY]: null, [INSTEAD_OF_KEY]: null, ...data },
      });
    else if (!(await createObject(kube, group, "Secret", this.#name, { type: "Opaque", data }))) return;
    this.#notifier.report(
      REASON.PasswordCopied,
      password === ""
        ? "the server has no password, so the group has none"
        : `the group uses the password in ${where}. Change it there: Secret ${this.#name} is a copy that follows`,
    );
  }
}
