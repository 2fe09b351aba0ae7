/** The error for a reply that breaks the protocol or a limit. */

/** A server sent an invalid reply. The error message never quotes the server's text. */
export class InvalidReply extends Error {
  override readonly name = "InvalidReply";
}
