/** Checks that Node is new enough. This runs on any Node, before the rest of the program is loaded, so it imports nothing. */

/** The same as `engines` in package.json. */
const OLDEST = { major: 22, minor: 19 } as const;

/** Returns the line to print if this version of Node, such as 20.20.2, cannot run the program. */
export function refusalOfNode(version: string): string | undefined {
  const [major = 0, minor = 0] = version.split(".").map(Number);
  if ((major - OLDEST.major || minor - OLDEST.minor) >= 0) return undefined;
  return `redis-ha: Node ${version} is too old. Put Node ${OLDEST.major}.${OLDEST.minor} or newer first on your PATH.`;
}
