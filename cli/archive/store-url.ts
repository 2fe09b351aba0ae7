/** A store's URL in the place of a group's name. */
import { readStore, type StoreLocation } from "../../model/settings/archive-settings.ts";
import { Problem } from "../exit.ts";

export const GROUP_OR_URL = "GROUP, NAMESPACE/GROUP, deploy/NAME, or s3://BUCKET/PATH with your own AWS credentials";

/** Returns undefined if the text is no URL. */
export function storeNamed(text: string): StoreLocation | undefined {
  if (!text.includes("://")) return undefined;
  const location = readStore(text);
  if ("problem" in location) throw new Problem(location.problem);
  return location;
}
