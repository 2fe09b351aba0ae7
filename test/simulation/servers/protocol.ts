/** The messages on a connection to a simulated redis or sentinel. */

/** A message from the client to the server. */
export interface Commands {
  /** the arguments of AUTH and CLIENT SETNAME, which a client sends before other commands */
  readonly hello?: { readonly password: string | undefined; readonly name: string };
  readonly commands?: readonly (readonly string[])[];
}

/** A message from the server to the client. */
export interface Answers {
  readonly replies?: readonly unknown[];
  readonly push?: { readonly channel: string; readonly text: string };
  readonly denied?: boolean;
}

export class ReplyError extends Error {
  override readonly name = "ReplyError";
}

export const error = (text: string): ReplyError => new ReplyError(text);
