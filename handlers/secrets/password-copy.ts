/**
 * With `auth: container`, keeps a Secret equal to the password of the newest pod's container. Sentinels, hooks and the
 * archiver read it there, as in any other group (docs/design/passwords.md).
 */
import { isNotFound } from "../../kube/error.ts";
import { PATH } from "../../kube/paths.ts";
import type { Secret } from "../../kube/types.ts";
import type { PodFact } from "../../model/facts.ts";
import { ANNOTATION, passwordCopyName, SECRET_KEY, SOURCE_KEY } from "../../model/names.ts";
import { REASON } from "../../model/reasons.ts";
import { at, type JsonObject, named } from "../../webhook/json.ts";
import type { KeyReference, ServerInPod } from "../../webhook/pod/password-source.ts";
import type { GroupNotifier } from "../group/notifier.ts";
import type { GroupOptions } from "../group/source.ts";
import { createObject } from "../owned/write.ts";
import { type ContainerPassword, containerPassword, UnknownPassword } from "./container-password.ts";
import { PASSWORDS } from "./password-secret.ts";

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
  readonly #options: Pick<GroupOptions, "kube" | "group">;
  readonly #notifier: GroupNotifier;
  readonly #name: string;

  constructor(options: Pick<GroupOptions, "kube" | "group">, notifier: GroupNotifier) {
    this.#options = options;
    this.#notifier = notifier;
    this.#name = passwordCopyName(options.group.cluster);
  }

  /** Returns undefined if there is no copy. */
  async read(): Promise<ContainerPassword | undefined> {
    const data = await this.#data(PATH.secrets(this.#options.group.namespace, this.#name));
    return data && { password: decoded(data[SECRET_KEY] ?? ""), where: decoded(data[SOURCE_KEY] ?? "") };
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
    const wanted = await this.#find(pod, inUse).catch((error: unknown): ContainerPassword => {
      if (!(error instanceof UnknownPassword) || inUse === undefined) throw error;
      const message = `${error.message}. Clients log in as before. Correct that, or set ${ANNOTATION.auth}`;
      this.#notifier.raise({ reason: REASON.PasswordNotChanged, message }, this.#name);
      return { password: inUse, where: copy?.where ?? "the running pods" };
    });
    if (wanted.password !== copy?.password || wanted.where !== copy.where) await this.#write(wanted, copy === undefined);
    return wanted.password;
  }

  async #find(pod: PodFact | undefined, inUse: string | undefined): Promise<ContainerPassword> {
    if (pod === undefined) throw new UnknownPassword("the group has no Redis pod that shows the password");
    const found = await containerPassword(await this.#serverOf(pod), (reference) => this.#readKey(reference));
    if (Buffer.byteLength(found.password) > PASSWORDS.bytes)
      throw new UnknownPassword(`the password in ${found.where} has more than ${PASSWORDS.bytes} bytes`);
    if (inUse !== undefined && (inUse === "") !== (found.password === ""))
      throw new UnknownPassword(
        `the server's password was ${inUse === "" ? "added" : "removed"}, but pods with and without one cannot replicate from each other (docs/annotations.md, "The password")`,
      );
    this.#notifier.clear(REASON.PasswordNotChanged, this.#name);
    return found;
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
    return this.#options.kube.get<Secret>(path).then(
      ({ data }) => data ?? {},
      (error: unknown) => {
        if (isNotFound(error)) return undefined;
        throw error;
      },
    );
  }

  async #write({ password, where }: ContainerPassword, isNew: boolean): Promise<void> {
    const { kube, group } = this.#options;
    const data = { [SOURCE_KEY]: encoded(where), ...(password === "" ? {} : { [SECRET_KEY]: encoded(password) }) };
    if (!isNew) await kube.mergePatch(PATH.secrets(group.namespace, this.#name), { data: { [SECRET_KEY]: null, ...data } });
    else if (!(await createObject(kube, group, "Secret", this.#name, { type: "Opaque", data }))) return;
    this.#notifier.report(
      REASON.PasswordCopied,
      password === ""
        ? "the server's configuration sets no password, so the group has none"
        : `the group uses the password in ${where}. Change it there: Secret ${this.#name} is a copy that follows`,
    );
  }
}
