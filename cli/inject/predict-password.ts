/** Foresees a group's password from the Secrets and ConfigMaps of the files, as the handlers read it. Never shows a password. */
import { type ReadKey, UnknownPassword } from "../../handlers/secrets/container-password.ts";
import { choosePassword } from "../../handlers/secrets/password-readings.ts";
import { ANNOTATION, secretName } from "../../model/names.ts";
import type { GroupSettings } from "../../model/settings/settings.ts";
import type { KeyReference, ServerInPod } from "../../webhook/pod/password-source.ts";
import { type InFiles, keyOf, objectOf } from "./in-files.ts";
import type { Prediction } from "./prediction.ts";

export const NO_PASSWORD: Prediction = {
  kind: "warns",
  text: `the group has no password. It can gain one later without a stop, through ${ANNOTATION.authOptional} (docs/password.md)`,
};
const passwordIn = (where: string): Prediction => ({ kind: "changes", text: `clients log in with the password in ${where}` });
const notInFiles = ({ kind, name }: KeyReference): Prediction => ({
  kind: "unchecked",
  text: `the password, because ${kind} ${name} is not in the files`,
});

export async function predictPassword(
  server: ServerInPod,
  { auth, authOptional, cluster }: GroupSettings,
  objects: InFiles,
): Promise<Prediction[]> {
  if (auth.kind === "none") return [NO_PASSWORD];
  if (authOptional) return [{ kind: "warns", text: "the password is optional, so the group is open to everybody" }];
  if (auth.kind === "generated") return [passwordIn(`the new Secret ${secretName(cluster)}`)];
  if (auth.kind === "container") return await ofContainer(server, objects);
  return [ofSecret({ kind: "Secret", name: auth.name, key: auth.key, optional: false }, objects)];
}

function ofSecret(reference: KeyReference, objects: InFiles): Prediction {
  if (objectOf(reference, objects) === undefined) return notInFiles(reference);
  const where = `Secret ${reference.name}, key ${reference.key}`;
  if ((keyOf(reference, objects) ?? "") !== "") return passwordIn(where);
  return { kind: "waits", text: `${where} has no password, so no pod starts. Put one there, or set ${ANNOTATION.auth}=none` };
}

async function ofContainer(server: ServerInPod, objects: InFiles): Promise<Prediction[]> {
  const missing: KeyReference[] = [];
  const read: ReadKey = (reference) => {
    if (objectOf(reference, objects) === undefined) missing.push(reference);
    return Promise.resolve(keyOf(reference, objects));
  };
  const found = await choosePassword(server, read, undefined).catch((error: unknown) => {
    if (error instanceof UnknownPassword) return error;
    throw error;
  });
  if (missing[0] !== undefined) return [notInFiles(missing[0])];
  if (!(found instanceof UnknownPassword)) return [found.password === "" ? NO_PASSWORD : passwordIn(found.where)];
  // A setting with its own help is reported with the rest of the configuration.
  return found.help === undefined ? [{ kind: "unchecked", text: `the password, because ${found.message}` }] : [];
}
