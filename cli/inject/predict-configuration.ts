/** Finds what the webhook cannot see in a server's files, if ConfigMaps or Secrets of the manifests have them. Pure. */
import { ANNOTATION } from "../../model/names.ts";
import type { GroupSettings } from "../../model/settings/settings.ts";
import { type Configuration, lastOf, readConfiguration } from "../../webhook/pod/configuration.ts";
import { filePlaces, mountOf, type ServerInPod } from "../../webhook/pod/password-source.ts";
import { unfitSettings } from "../../webhook/pod/unfit-settings.ts";
import { type InFiles, keyOf } from "./in-files.ts";
import type { Prediction } from "./prediction.ts";

export const configurationIn = (server: ServerInPod, objects: InFiles): Configuration =>
  readConfiguration(server.container, (path) =>
    filePlaces(server, path, "config")
      .flatMap(({ text }) => (typeof text === "string" ? text : (keyOf(text, objects) ?? [])))
      .at(0),
  );

/** @param isOpen as in `unfitSettings` */
export function predictConfiguration(
  server: ServerInPod,
  settings: GroupSettings,
  { directives, unread }: Configuration,
  isOpen?: boolean,
): Prediction[] {
  const predictions = [
    ...unfitSettings(server, settings, directives, isOpen).map(({ text }): Prediction => ({ kind: "waits", text })),
    ...unread.map(
      (file): Prediction => ({ kind: "unchecked", text: `${file}, because no ConfigMap or Secret of the files has it` }),
    ),
  ];
  const listener = lastOf(directives, settings.tlsSecret === undefined ? "port" : "tls-port");
  const port = Number(listener?.values[0]);
  if (listener?.file !== undefined && port > 0 && port !== settings.port && settings.adoption !== undefined)
    predictions.push({
      kind: "waits",
      text: `${listener.file} has ${listener.name} ${port}. Add the annotation ${ANNOTATION.port}=${port}`,
    });
  const { file, values: [folder] = [] } = lastOf(directives, "dir") ?? {};
  if (file !== undefined && folder?.startsWith("/") && mountOf(server.container, folder) === undefined)
    predictions.push({
      kind: "changes",
      text: `${file} has dir ${folder}, which is on no volume. So the data ends with the pods, as before`,
    });
  return predictions;
}
