/**
 * A manifest can be read in several ways: a variable may look like the password while a configuration file sets another
 * one, or none. This file lists the readings, and chooses the one that the running server accepts (docs/design/security.md).
 */
import { configFileOf } from "../../webhook/pod/configuration.ts";
import {
  filePlaces,
  passwordSource,
  passwordVariables,
  placesOfOtherOptions,
  type ServerInPod,
} from "../../webhook/pod/password-source.ts";
import { type ContainerPassword, containerPassword, passwordsIn, type ReadKey, UnknownPassword } from "./container-password.ts";

/** Whether a client with this password ("": with none) works on the running server. */
export type TryPassword = (password: string) => Promise<boolean>;

export interface FoundPassword extends ContainerPassword {
  /** `where` of the first guess, if the running server has refused that one. The choice holds while that guess is the first */
  readonly refusedGuess?: string | undefined;
}

const NONE: ContainerPassword = { password: "", where: "the plain Redis, which asked for none" };

/** Yields the likeliest reading first. Later ones cost requests, so they are read only when they are needed. */
async function* readingsOf(server: ServerInPod, read: ReadKey): AsyncGenerator<ContainerPassword> {
  const unlessUnknown = (error: unknown): undefined => {
    if (!(error instanceof UnknownPassword)) throw error;
  };
  const traced = await containerPassword(server, read).catch(unlessUnknown);
  if (traced !== undefined) yield traced;
  for (const { name, text } of passwordVariables(server)) {
    const password = typeof text === "string" ? text : await read(text).catch(unlessUnknown);
    if (password !== undefined) yield { password, where: `the variable ${name}` };
  }
  // In the server, the rule of the user `default` in an ACL file wins over `requirepass`.
  const config = configFileOf(server.container);
  const inConfig = config === undefined ? [] : filePlaces(server, config, "config");
  try {
    // `where` identifies a reading, and the pod template can have both passwords.
    for await (const { password, where } of passwordsIn([...placesOfOtherOptions(server), ...inConfig], server, read))
      yield { password, where: `the configuration in ${where}` };
  } catch (error) {
    unlessUnknown(error);
  }
}

/**
 * Returns the password of the server. Rejects with UnknownPassword, and with the errors of `read`.
 * @param accepts undefined: no plain Redis can be asked
 * @param earlier the last result
 */
export async function choosePassword(
  server: ServerInPod,
  read: ReadKey,
  accepts: TryPassword | undefined,
  earlier?: FoundPassword,
): Promise<FoundPassword> {
  const guess = await firstGuess(server, read).catch((error: unknown) => {
    if (error instanceof UnknownPassword) return error;
    throw error;
  });
  const refusedGuess = guess instanceof UnknownPassword ? guess.message : guess.where;
  const isRefuted = accepts === undefined && earlier?.refusedGuess === refusedGuess;
  const fits = async ({ password, where }: ContainerPassword): Promise<boolean> =>
    accepts === undefined ? where === earlier?.where : await accepts(password);

  if (!(guess instanceof UnknownPassword) && !isRefuted && (accepts === undefined || (await fits(guess)))) return guess;
  if (accepts !== undefined || isRefuted) {
    if (await fits(NONE)) return { ...NONE, refusedGuess };
    for await (const reading of readingsOf(server, read)) if (await fits(reading)) return { ...reading, refusedGuess };
  }
  if (guess instanceof UnknownPassword) throw guess;
  // The policy `adopt` reports that the plain Redis refuses it.
  return guess;
}

/** The traced password. If a script hides its way, the likeliest variable. */
async function firstGuess(server: ServerInPod, read: ReadKey): Promise<ContainerPassword> {
  if (passwordSource(server) === undefined) for await (const reading of readingsOf(server, read)) return reading;
  return await containerPassword(server, read);
}
