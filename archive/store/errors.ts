/** Turns the errors of the SDK into stable messages. A store's own text is never used: it can quote credentials. */
import { word } from "../../model/archive/archiver.ts";
import { fieldsOf } from "../../model/limits/schema.ts";

export class StoreError extends Error {
  /** the code of S3 or of Node, such as NoSuchKey */
  readonly code: string;
  /** the store is away or overloaded, so the same request may work later */
  readonly isTransient: boolean;

  constructor(code: string, message: string, status = 0) {
    super(message);
    this.isTransient = isSilence(code) || CUT_BODY.includes(code) || TRANSIENT_STATUS.includes(status);
    this.code = code;
  }
}

const NO_ANSWER = /^(ECONN\w+|EPIPE|ETIMEDOUT|E\w+UNREACH|EAI_AGAIN|TimeoutError|AbortError|ERR_STREAM_PREMATURE_CLOSE)$/;

/** A store that has stalled while it read a request gives up on its body, and answers with status 400. */
const CUT_BODY: readonly string[] = ["RequestTimeout", "IncompleteBody"];

const TRANSIENT_STATUS: readonly number[] = [408, 429, 500, 502, 503, 504];

export const isSilence = (code: string): boolean => NO_ANSWER.test(code);

const MEANINGS: readonly (readonly [RegExp, string])[] = [
  [/^NoSuchBucket$/, "has no such bucket; create it, or correct the URL"],
  [/^ENOTFOUND$/, "has a host name that is not known; check the options endpoint and path-style"],
  [/^ERR_PROXY/, "is not reached through the proxy; check HTTPS_PROXY, HTTP_PROXY and NO_PROXY"],
  [
    /CERT|SELF_SIGNED|UNABLE_TO_VERIFY/,
    "has a certificate that is not trusted; its CA belongs in the Secret's key ca.crt, or in NODE_EXTRA_CA_CERTS",
  ],
  [
    /^CredentialsProviderError$/,
    "needs credentials, and there is no Secret with them, no AWS_ACCESS_KEY_ID or AWS_PROFILE, and no workload identity",
  ],
  [/Quota|StorageFull|InsufficientStorage/, "is full"],
  [/Redirect|AuthorizationHeaderMalformed/, "refuses the request; check the option region"],
  [/AccessKey|Signature|Token/, "refuses the credentials"],
  [/AccessDenied|Forbidden/, "refuses the credentials, or they lack the right to list, get, put or delete"],
];

/** @param place names the store */
export function storeError(place: string, error: unknown): StoreError {
  if (error instanceof StoreError) return error;
  const fields = fieldsOf(error) ?? {};
  // Garage reports a full bucket as AccessDenied.
  const code = /quota is reached/i.test(String(fields.message)) ? "QuotaExceeded" : word(fields.code) || word(fields.name);
  if (isSilence(code)) return new StoreError(code, `the store of ${place} does not answer`);
  const status = fieldsOf(fields.$metadata)?.httpStatusCode;
  const meaning = MEANINGS.find(([codes]) => codes.test(code))?.[1] ?? (status ? `answers with status ${status}` : "has failed");
  return new StoreError(code, `the store of ${place} ${meaning} (${code})`, Number(status));
}
