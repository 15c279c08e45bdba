// The bytes that a caller signs (docs/internals/relay.md).
import { type Bytes, concat, fromHex, hex, sha256, sized } from "./bytes.js";
import { encode, record } from "./codec.js";
import { verifies } from "./signature.js";

/** An Ed25519 key. It may stay in a vault. A passkey is no signer, because it signs other bytes than those it is given. */
export interface Signer {
  /** The public key, as 64 hexadecimal digits. If it has replaced another key, services know only `Client.id()`. */
  readonly id: string;
  /** Returns the 64 bytes of the signature. If it throws, the call ends, and it is not asked again. */
  sign(message: Bytes): Promise<Bytes>;
}

/** The signer has refused or failed, so this call has not sent its request. `cause` is the signer's error. */
export class NotSentError extends Error {
  override name = "NotSentError";

  constructor(
    cause: unknown,
    /** The request id that the caller has given, if any. */
    readonly requestId?: RequestId,
  ) {
    const doubt = requestId ? " by this call, but an earlier call with its request id may take effect" : "";
    super(`the signer has failed (${cause}): nothing was sent${doubt}`, { cause });
  }
}

/** A valid signature, or a NotSentError. A gateway would refuse an invalid one, and nobody could believe that refusal. */
export async function signWith(signer: Signer, message: Bytes): Promise<Bytes> {
  try {
    const signature = concat([await signer.sign(concat([message]))]);
    if (!(await verifies(signer.id, message, signature))) {
      throw new TypeError("expected an Ed25519 signature of exactly the given bytes, by the key that the signer's id names");
    }
    return signature;
  } catch (cause) {
    throw new NotSentError(cause);
  }
}

/** The signer of a WebCrypto pair, whose private key need not be extractable. Throws a TypeError unless it is an Ed25519 pair. */
export async function signerOf(pair: CryptoKeyPair): Promise<Signer> {
  const algorithm = pair?.privateKey?.algorithm?.name;
  if (algorithm !== "Ed25519") {
    throw new TypeError(`expected an Ed25519 key pair, got ${algorithm}: call crypto.subtle.generateKey with "Ed25519"`);
  }
  return {
    id: hex(new Uint8Array(await crypto.subtle.exportKey("raw", pair.publicKey))),
    sign: async message => new Uint8Array(await crypto.subtle.sign("Ed25519", pair.privateKey, concat([message]))),
  };
}

/** The signer of a private key in PKCS #8, as `openssl genpkey -algorithm ed25519` writes it. */
export async function signerFromPem(pem: string): Promise<Signer> {
  const base64 = /-----BEGIN PRIVATE KEY-----([^-]+)-----END/.exec(pem)?.[1];
  if (!base64) {
    throw new TypeError("expected an Ed25519 key in PKCS #8 without a password, not in the format of OpenSSH: run openssl genpkey -algorithm ed25519");
  }
  const der = Uint8Array.from(atob(base64), character => character.charCodeAt(0));
  const privateKey = await crypto.subtle.importKey("pkcs8", der, "Ed25519", true, ["sign"]).catch(cause => {
    throw new TypeError(`expected an Ed25519 key (${cause}): run openssl genpkey -algorithm ed25519`, { cause });
  });
  const { kty, crv, x } = await crypto.subtle.exportKey("jwk", privateKey);
  const publicKey = await crypto.subtle.importKey("jwk", { kty, crv, x }, "Ed25519", true, ["verify"]);
  return signerOf({ privateKey, publicKey });
}

export interface Operation {
  service: number;
  payload: Bytes;
  /** An agreed time that the group has reached, for a client that has no later receipt yet. */
  knownMicros?: number;
}

/** All attempts of one command carry the same request id. It can be stored as JSON. */
export interface RequestId {
  id: string;
  /** An agreed time before the first attempt. The group refuses an attempt that was held back until the id has expired. */
  firstSentMicros: number;
}

export const EXECUTE_ONCE = "idempotency.ExecuteOnce";

export const ENVELOPE_LIFETIME_MICROS = 600_000_000;
const CORE = 0;
const TYPED = 2 ** 31 - 1;
const OPERATION = record({ service: "UINT32", payload: "RAW" });
const NAMED = record({ name: "STRING", body: "RAW", typeHashes: "BYTES", answerHashes: "BYTES" });
const ONCE = record({ id: "STRING", service: "INT32", payload: "RAW", note: "STRING", firstSentMicros: "INT64" });
const HOST_COMMAND = record({ "clockReading?": "RAW", "rejoin?": "RAW", read: OPERATION });
const SIGNED = record({ body: "RAW", signature: "RAW" });
const BODY = record({
  group: "BYTES",
  client: "BYTES",
  firstOperation: "UINT64",
  floor: "UINT64",
  "operations*": OPERATION,
  instance: "FIXED64",
  "leader?": "INT32",
  repliers: "BYTES",
  deadlineMicros: "INT64",
});

/** CoreCommandProto.membership_status changes nothing, and its receipt shows the agreed time. */
export const ASK_TIME: Operation = { service: CORE, payload: fromHex("3001") };

export function named(entry: { name: string; typeHashes?: string; answerHashes?: string }, body: Bytes): Operation {
  const { name, typeHashes = "", answerHashes = "" } = entry;
  return { service: TYPED, payload: encode(NAMED, { name, body, typeHashes, answerHashes }) };
}

export function once(command: Operation, { id, firstSentMicros }: RequestId): Operation {
  const body = encode(ONCE, { ...command, id, note: "", firstSentMicros }, "the request id");
  return { ...named({ name: EXECUTE_ONCE }, body), knownMicros: firstSentMicros };
}

export function orderedRead(query: Operation): Operation {
  return { service: CORE, payload: encode(HOST_COMMAND, { read: query }) };
}

/** The floor is the number, so the execution of this envelope ends all earlier ones of the instance. */
export async function seal(
  group: string,
  signer: Signer,
  instance: bigint,
  number: bigint,
  { service, payload }: Operation,
  agreedMicros: number,
) {
  const operation = { service, payload };
  const deadlineMicros = service === CORE ? 0 : agreedMicros + ENVELOPE_LIFETIME_MICROS;
  const fields = { group, client: signer.id, firstOperation: number, floor: number, operations: [operation], instance };
  const body = encode(BODY, { ...fields, repliers: "", deadlineMicros });
  return encode(SIGNED, { body, signature: await signWith(signer, sha256(sized("kingcobra envelope 1"), body)) });
}
