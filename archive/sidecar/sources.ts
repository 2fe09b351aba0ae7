/** Turns the archiver's settings into stores and sources. */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { ANNOTATION } from "../../model/names.ts";
import { type ArchiverSettings, type RedisLocation, SECRET_FILES, shortLocation } from "../../model/settings/archive-settings.ts";
import { RedisSource } from "../play/redis-source.ts";
import { type Source, SourceError } from "../play/source.ts";
import { readTarget } from "../play/target.ts";
import { type ArchiveWish, archiveSource } from "../read/source.ts";
import { sourceHashOf, storeOrigin } from "../record/origin.ts";
import { openStore, type Store } from "../store/store.ts";
import type { Endpoint } from "../stream/connection.ts";

export type Annotated = "archive" | "from";

export interface Wanted extends Pick<ArchiveWish, "time" | "owner" | "history"> {
  readonly source: Annotated;
}

export const whyMissing = ({ problems }: ArchiverSettings, which: Annotated): string =>
  problems.join("; ") || `this pod was started without a store in the annotation ${ANNOTATION[which]}`;

export function storeOf(settings: ArchiverSettings, which: Annotated): Store {
  const part = settings[which];
  if (part?.location.kind !== "s3") throw new SourceError("refused", whyMissing(settings, which));
  return openStore(part.location, part.secretFolder);
}

/** Each plan has its own connections, which end with its signal. */
export function sourceOf(settings: ArchiverSettings, { source, time, owner, history }: Wanted, redis: () => Endpoint): Source {
  const from = source === "from" ? settings.from : undefined;
  return {
    async plan(signal) {
      if (from?.location.kind === "redis") {
        const { location, secretFolder } = from;
        const { product, version } = await readTarget(redis(), signal);
        const endpoint = (): Endpoint => foreignEndpoint(location, secretFolder);
        return new RedisSource(shortLocation(location), endpoint, product === "Valkey" ? version : undefined).plan(signal);
      }
      const store = storeOf(settings, source);
      signal.addEventListener("abort", () => store.close(), { once: true });
      const options = from
        ? { time: time ?? from.timeMs, follow: from.follow && time === undefined }
        : { time, owner, history, sourceHash: sourceHashOf(settings) };
      return archiveSource(store, options).plan(signal);
    },
  };
}

/** The source of a replay that becomes the group's data. */
export function restoreSourceOf(
  settings: ArchiverSettings,
  wanted: Wanted & { readonly owner: string },
  redis: () => Endpoint,
): Source {
  const { archive, from } = settings;
  return {
    ...sourceOf(settings, wanted, redis),
    async played({ lineage }) {
      const { name: parent = "", at = 0 } = lineage?.played ?? {};
      if (archive === undefined || (parent === wanted.owner && from === undefined)) return undefined;
      const until = Math.min(at, wanted.time ?? (wanted.source === "from" ? from?.timeMs : undefined) ?? at);
      const store = storeOf(settings, "archive");
      return await storeOrigin(store, { history: wanted.owner, time: Date.now(), parent, until, source: sourceHashOf(settings) })
        .then(
          () => undefined,
          (error: Error) =>
            `the archive lacks the origin of this data, so a later start may ask which history counts: ${error.message}`,
        )
        .finally(() => store.close());
    },
  };
}

function foreignEndpoint({ host, port, tls }: RedisLocation, folder: string | undefined): Endpoint {
  const read = (name: string): string | undefined =>
    folder !== undefined && existsSync(join(folder, name)) ? readFileSync(join(folder, name), "utf8") : undefined;
  const [password, ca] = [read(SECRET_FILES.password), read(SECRET_FILES.authority)];
  return {
    host,
    port,
    username: read(SECRET_FILES.username)?.trim(),
    // `echo` adds a line break.
    passwords: password ? [...new Set([password.replace(/\r?\n$/, ""), password])] : [],
    tls: tls ? { ca } : undefined,
  };
}
