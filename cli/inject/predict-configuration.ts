/** Finds what the webhook cannot see in a server's configuration file, if a ConfigMap or Secret of the files has it. Pure. */
import type { PodFact } from "../../model/facts.ts";
import { ANNOTATION } from "../../model/names.ts";
import { NEEDED_COMMANDS } from "../../model/servers/needed-commands.ts";
import { asString, field } from "../../webhook/json.ts";
import { configFileOf, filePlaces, mountOf, type ServerInPod } from "../../webhook/pod/password-source.ts";
import { startText } from "../../webhook/pod/plain-server.ts";
import { type InFiles, keyOf } from "./in-files.ts";
import type { Prediction } from "./prediction.ts";

export function predictConfiguration(server: ServerInPod, pod: PodFact, objects: InFiles): Prediction[] {
  const file = configFileOf(server);
  if (file === undefined) return [];
  const [content] = filePlaces(server, file, "config").flatMap(({ text }) =>
    typeof text === "string" ? text : (keyOf(text, objects) ?? []),
  );
  if (content === undefined) return [{ kind: "unchecked", text: `${file}, because no ConfigMap or Secret of the files has it` }];

  const valuesOf = (directive: string): string[] =>
    [...content.matchAll(new RegExp(`^[ \\t]*${directive}[ \\t]+["']?([^\\s"']+)`, "gim"))].map(([, value = ""]) => value);
  // An option of the command line wins over the file.
  const settingOf = (name: string): string | undefined =>
    startText(server.container).includes(`--${name} `) ? undefined : valuesOf(name).at(-1);
  const renamed = valuesOf("rename-command").filter((command) => NEEDED_COMMANDS.includes(command.toLowerCase()));
  const port = Number(settingOf("port"));
  const hasOtherPort = port > 0 && port !== pod.port && pod.settings.adoption !== undefined;
  const obstacles = [
    settingOf("cluster-enabled")?.toLowerCase() === "yes" && "has cluster-enabled yes, but redis-ha makes no Redis Cluster",
    settingOf("preload-file") !== undefined &&
      "has preload-file, which would replace a pod's data at each start. Remove it first",
    renamed.length > 0 &&
      `renames ${renamed.join(", ")}, which a group needs. Remove these lines first, and use ACL rules instead`,
    hasOtherPort && `has port ${port}. Add the annotation ${ANNOTATION.port}=${port}`,
  ].filter((text) => text !== false);
  return [
    ...obstacles.map((text): Prediction => ({ kind: "waits", text: `${file} ${text}` })),
    ...predictFolder(server, file, settingOf("dir")),
  ];
}

function predictFolder({ container }: ServerInPod, file: string, folder: string | undefined): Prediction[] {
  const isOnVolume = (path: string): boolean => asString(field(mountOf(container, path)?.object, "name")) !== undefined;
  if (folder?.startsWith("/") !== true || isOnVolume(folder)) return [];
  return [
    { kind: "changes", text: `${file} has dir ${folder}, which is on no volume. So the data ends with the pods, as before` },
  ];
}
