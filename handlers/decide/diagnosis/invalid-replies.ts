/** Reports servers that send invalid replies. Takes no action: other policies treat these servers as unreachable. */
import { REASON } from "../../../model/reasons.ts";
import { NOTHING, type Policy } from "../policy.ts";

const UNKNOWN = "an invalid reply";

export const invalidReplies: Policy = ({ facts }) => {
  const redis = [...facts.members.map(({ pod, redis }) => ({ pod: pod.name, redis })), ...facts.outsiders];
  const found = [
    ...redis.flatMap(({ pod, redis }) =>
      redis?.state === "invalid" ? [{ pod, text: `the Redis of pod ${pod} sent ${redis.invalidReply ?? UNKNOWN}` }] : [],
    ),
    ...facts.members.flatMap(({ pod, sentinel }) =>
      sentinel?.state === "invalid"
        ? [{ pod: pod.name, text: `the Sentinel of pod ${pod.name} sent ${sentinel.invalidReply ?? UNKNOWN}` }]
        : [],
    ),
  ];
  if (found.length === 0) return NOTHING;
  const message = `${found.map(({ text }) => text).join("; ")}. redis-ha closed the connection and tries again within a minute. Check the image and the command of the container`;
  return { actions: [], notices: [{ reason: REASON.InvalidReply, message, pods: found.map(({ pod }) => pod) }] };
};
