/**
 * Builds a JSON patch, operation by operation. Serializing a typed object instead would drop the fields of newer
 * Kubernetes versions. A computed diff would rewrite every container after an inserted container.
 */
import { asArray, asObject, type Json } from "../json.ts";

export type Operation =
  | { readonly op: "add" | "replace"; readonly path: string; readonly value: Json }
  | { readonly op: "remove"; readonly path: string };

export type Path = readonly (string | number)[];

/** A JSON pointer. `/` in a key becomes `~1`, and `~` becomes `~0`. */
export function jsonPointer(path: Path): string {
  let text = "";
  for (const part of path) text += `/${typeof part === "string" ? escaped(part) : part}`;
  return text;
}

/** Escapes one part of a JSON pointer. `includes` avoids the slow `replaceAll`, which most parts do not need. */
function escaped(part: string): string {
  const text = part.includes("~") ? part.replaceAll("~", "~0") : part;
  return text.includes("/") ? text.replaceAll("/", "~1") : text;
}

export class Patch {
  readonly operations: Operation[] = [];
  /** maps and lists that were absent and that this patch creates */
  readonly #made = new Set<string>();

  /**
   * Sets a key of a map that may be absent or null (or have a wrong type, which the API server never sends).
   * @param existing the map in the original object
   */
  set(path: Path, existing: unknown, key: string, value: Json): void {
    if (this.#claimCreation(path, asObject(existing))) this.#add(path, {});
    this.#add([...path, key], value);
  }

  /** Appends to a list that may be absent or null. The existing items keep their order. */
  append(path: Path, existing: unknown, value: Json): void {
    if (this.#claimCreation(path, asArray(existing))) this.#add(path, [value]);
    else this.#add([...path, "-"], value);
  }

  /** Inserts into a list that may be absent or null. The indexes of the following items grow by one. */
  insert(path: Path, existing: unknown, index: number, value: Json): void {
    if (this.#claimCreation(path, asArray(existing))) this.#add(path, [value]);
    else this.#add([...path, index], value);
  }

  replace(path: Path, value: Json): void {
    this.operations.push({ op: "replace", path: jsonPointer(path), value });
  }

  remove(path: Path): void {
    this.operations.push({ op: "remove", path: jsonPointer(path) });
  }

  #add(path: Path, value: Json): void {
    this.operations.push({ op: "add", path: jsonPointer(path), value });
  }

  /** Whether the map or list must be created. True only once for each path, because the caller then creates it. */
  #claimCreation(path: Path, existing: unknown): boolean {
    if (existing !== undefined) return false;
    const key = jsonPointer(path);
    if (this.#made.has(key)) return false;
    this.#made.add(key);
    return true;
  }
}
