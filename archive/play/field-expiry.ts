/**
 * Redis ignores HPERSIST for a hash field whose time has passed, even from its master. So a late replay would lose
 * the field. HPEXPIREAT does work on such a field, and so the replay first moves the time into the future. Pure.
 */

const NAME = "hpersist";
/** The latest time that Redis 7.4 accepts, and the condition that the field has a time. */
const FAR_FUTURE = Buffer.from(`$14\r\n${2 ** 46 - 1}\r\n$2\r\nXX\r\n`);
const [CR, ZERO] = [0x0d, 0x30] as const;

/** Returns these whole commands with an HPEXPIREAT before each HPERSIST. */
export function keepPersistedFields(commands: Buffer): Buffer {
  const parts: Buffer[] = [];
  let [at, copied] = [0, 0];
  const header = (): number => {
    let number = 0;
    for (at++; at < commands.length && commands[at] !== CR; at++) number = number * 10 + (commands[at] as number) - ZERO;
    at += 2;
    return number;
  };
  /** Passes arguments, and returns the place after them. */
  const skip = (count: number): number => {
    for (let left = count; left > 0 && at < commands.length; left--) {
      const length = header();
      at += length + 2;
    }
    return at;
  };
  while (at < commands.length) {
    const start = at;
    const count = header();
    const length = header();
    const isPersist = length === NAME.length && commands.toString("latin1", at, at + length).toLowerCase() === NAME;
    at += length + 2;
    if (isPersist) {
      parts.push(commands.subarray(copied, start), Buffer.from(`*${count + 2}\r\n$10\r\nHPEXPIREAT\r\n`));
      parts.push(commands.subarray(at, skip(1)), FAR_FUTURE, commands.subarray(at, skip(count - 2)));
      copied = start;
    } else skip(count - 1);
  }
  return parts.length === 0 ? commands : Buffer.concat([...parts, commands.subarray(copied)]);
}
