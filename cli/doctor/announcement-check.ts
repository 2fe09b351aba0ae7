/** This check of `redis-ha doctor` says which groups change their master without the hello message, and why. Pure. */

import { ADVICE } from "../../model/advice/catalogue.ts";
import { announcementText } from "../status/announcement-words.ts";
import { type Check, finding } from "./findings.ts";
import { groupsOf } from "./group-pods.ts";
import { advisedWorkload } from "./workloads.ts";

export const announcements: Check = (facts) =>
  facts.groups.flatMap(({ namespace, cluster, announcement }) => {
    if (announcement === undefined || announcement.by === "hello") return [];
    const name = `${namespace}/${cluster}`;
    const pod = groupsOf(facts).find((group) => group.name === name)?.redis[0]?.pod;
    const mend =
      announcement.by === "commands" ? ADVICE.acceptSlowerPromotion() : ADVICE.removePromotion(advisedWorkload(facts, pod));
    return finding("hint", "promotion", `${name}: ${announcementText(announcement)}`, mend);
  });
