/** The rule for advice that can lose data or lock clients out (`risky` in model/advice/advice.ts). */

/** What makes a command risky. A restore that is cancelled brings the former data back. */
const RISKY_WORDS =
  /delete pod \S+ --force|start-empty|delete pvc|(?<=annotate .*)\/(?:promote|repair|restore)=(?!cancel)|(?<!--)replicaof (?!no one)|acl deluser|CONFIG SET requirepass/;

const COMMAND = /\bkubectl (?:-n|get) |\bredis-ha (?:status|promote|archive|cli|doctor) /g;
const NAMES_A_LOSS =
  /\bgive (?:\w+ ){0,2}up\b|\bloses (?:the|what)|can lose|(?:is|was) lost|discard|overwrites|cuts off|replace all data|without th\w+ data|locks out/i;

/** Returns how a message breaks the rule, with the message. */
export function breachesIn(message: string): string[] {
  const at = message.search(RISKY_WORDS);
  if (at < 0) return [];
  const before = message.slice(0, at);
  const isOwnCommand = message.startsWith("CONFIG", at);
  const earlierCommands = (before.match(COMMAND)?.length ?? 0) - (isOwnCommand ? 0 : 1);
  return [
    ...(earlierCommands > 0 ? [] : [`no harmless command comes first: ${message}`]),
    ...(NAMES_A_LOSS.test(before) ? [] : [`the loss is not named: ${message}`]),
  ];
}
