/** Warns of a maxmemory with which the server cannot start, or is killed. A configuration file is not visible here. */
import { ADVICE } from "../../model/advice/catalogue.ts";
import { thousandths } from "../../model/settings/quantity.ts";
import { redisBytes } from "../../model/settings/redis-size.ts";
import { mebibytes } from "../../model/status/pod-remarks.ts";
import { at } from "../json.ts";
import { startText } from "../pod/plain-server.ts";
import { type PodTemplate, serverIn } from "../pod/template-reader.ts";

/** Leaves out a value with a variable. */
const OPTION = /--maxmemory ["']?(\d[\w.]{0,24})(?=["'\s;]|$)/gi;

export function memoryWarnings(template: PodTemplate): string[] {
  const server = serverIn(template)?.container;
  const given = server && [...startText(server).matchAll(OPTION)].at(-1)?.[1];
  if (given === undefined) return [];
  const bytes = redisBytes(given);
  if (bytes === undefined) return [`--maxmemory ${given}: the server will not start; ${ADVICE.useRedisUnits().text}`];
  const quantity = at(server, "resources", "limits", "memory") ?? at(template.json, "spec", "resources", "limits", "memory");
  const limit = thousandths(quantity) / 1000;
  if (!(limit > 0 && bytes >= limit)) return [];
  return [
    `--maxmemory ${given}: the server is killed before that, at its memory limit of ${mebibytes(limit)}; ${ADVICE.fitMaxmemory(limit).text}`,
  ];
}
