// A client that signs with its own key, and believes only receipts (docs/how-to/call-from-typescript.md).
import type { AnswerOf, EventOf, Events, RequestOf, Requests } from "./api.js";
import { type Bytes, fromHex, hex, long, sha256, sized, textOf } from "./bytes.js";
import { type Type, decode, encode, record } from "./codec.js";
import type { Operation, RequestId, Signer } from "./envelope.js";
import { ASK_TIME, EXECUTE_ONCE, NotSentError, named, once, orderedRead, signWith } from "./envelope.js";
import { Gateway, pause } from "./gateway.js";
import { hashesFor } from "./omitted.js";
import { type Proven, REPLY, type Reply } from "./receipt.js";
import { type Trust, entryOf, typesOf } from "./trust.js";

export { NotSentError, type RequestId, type Signer, signerFromPem, signerOf } from "./envelope.js";
export { GatewayError } from "./gateway.js";
export { InvalidReceiptError } from "./receipt.js";
export type { Trust } from "./trust.js";

/** The group has recorded this key's approval. This is no refusal: the command runs once enough other keys approve it. */
export class MoreApprovalsNeededError extends Error {
  override name = "MoreApprovalsNeededError";
  constructor(
    /** The number of the proposal that the other keys must approve. */
    readonly proposal: number,
    readonly receipt: Bytes,
    readonly requestId?: RequestId,
  ) {
    super(`the approval was recorded, and proposal ${proposal} waits for more`);
  }
}

/** The group has refused the request, or it has failed. The receipt proves that. */
export class RefusedError extends Error {
  override name = "RefusedError";

  constructor(
    readonly reason: string,
    explanation: string,
    /** Whether every attempt under the request id gets this answer. Otherwise the effect is unknown. */
    readonly isFinal: boolean,
    /** Whether changes remain nevertheless, as after an exception in a StateMachine. */
    readonly effective: boolean,
    readonly receipt: Bytes,
    readonly requestId?: RequestId,
  ) {
    const doubt = requestId && !isFinal ? " (an earlier or later attempt under this id may have an effect)" : "";
    super((explanation ? `${reason}: ${explanation}` : reason) + doubt);
  }
}

/** No valid receipt has come. With a request id, the command may take effect: repeat it under that id. */
export class NoAnswerError extends Error {
  override name = "NoAnswerError";

  constructor(
    cause: unknown,
    readonly requestId?: RequestId,
  ) {
    const advice = requestId ? "The command may take effect: repeat it with this error's requestId" : "Try again";
    super(`no proven answer has come (${cause}). ${advice}, perhaps at another gateway.`, { cause });
  }
}

export interface ClientOptions {
  /** The address of a gateway that relays, such as https://gateway.example:7680. */
  gateway: string;
  trust: Trust;
  signer: Signer;
  /** How long a request is repeated, not counting the wait for its first signature. The default is a minute. */
  timeoutMillis?: number;
}

/** With BY_PARTY, the party can replace a lost key, and can therefore also take all that the client owns. */
export type KeyRecovery = "NONE" | "BY_PARTY";

/** The request `PermitClient`. It holds no secret, and can be sent to a registrar as JSON. */
export interface Consent {
  key: string;
  party: string;
  recovery: KeyRecovery;
  consent: string;
}

/** The request `ReplaceKey`. It holds no secret, and can be sent to a registrar as JSON. */
export interface SuccessorProof {
  client: string;
  newKey: string;
  proof: string;
}

export interface Answer<T> {
  value: T;
  /** The party of the caller's key, as the receipt proves it. */
  party: string | null;
  /** The batch that gave this answer first. */
  batch: number;
  agreedTimeMicros: number;
  /** The file for `kingcobra verify`. */
  receipt: Bytes;
}

export interface FollowOptions {
  subject?: string;
  /** The position of the last handled event, "oldest" or "now". The default is "oldest". */
  after?: string;
  /** The pause after the newest event. The default is a second. */
  pollMillis?: number;
  signal?: AbortSignal;
}

export interface GroupEvent<T, Name = string> {
  /** As it was passed to follow. */
  name: Name;
  value: T;
  position: string;
  agreedTimeMicros: number;
}

/** A check of the name narrows the value. */
type Followed<All, Name extends keyof All> = { [N in Name]: GroupEvent<EventOf<All[N]>, N> }[Name];

/** A request without required fields may be left out. */
type Arguments<T> = {} extends T ? [request?: T, requestId?: RequestId] : [request: T, requestId?: RequestId];

const OUTCOME = record({ reply: REPLY, isFinal: "BOOL", batch: "INT64", agreedTimeMicros: "INT64" });
const POSITION = record({ number: "INT64", hash: "UINT64" });
const READ_EVENTS = record({ start: "INT32", after: POSITION, "topics*": "STRING", "hashes*": "BYTES" });
const EVENT = record({ position: POSITION, timeMicros: "INT64", topic: "STRING", body: "RAW" });
const PAGE = record({ outcome: "INT32", "events*": EVENT, position: POSITION });
const PAGE_OUTCOMES = ["CAUGHT_UP", "MORE", "BEYOND_RETENTION", "OTHER_HISTORY"];
const APPROVALS_SO_FAR = /^kingcobra\.APPROVALS_SO_FAR\("(\d+)"/;

/** An older reading of the agreed time would shorten the life of a new request id by more than this. */
const TIME_AGE_MILLIS_MAX = 10_000;

function startOf(after: string) {
  const position = /^(\d{1,18})-([0-9a-f]{16})$/.exec(after);
  const start = position ? 0 : after === "oldest" ? 1 : after === "now" ? 2 : undefined;
  if (start === undefined) {
    throw new TypeError(`expected "oldest", "now" or the position of an event, got ${after}`);
  }
  return { start, after: { number: BigInt(position?.[1] ?? 0), hash: BigInt(`0x${position?.[2] ?? 0}`) } };
}

/** Paths is the type `paths` that openapi-typescript generates from the group's OpenAPI document. */
export class Client<Paths = unknown> {
  readonly #trust: Trust;
  readonly #types: Type[];
  readonly #signer: Signer;
  readonly #address: string;
  readonly #gateway: Gateway;
  readonly #timeoutMillis: number;
  #time = { micros: 0, readAt: 0 };
  #askingTime?: Promise<unknown>;

  constructor({ gateway, trust, signer, timeoutMillis = 60_000 }: ClientOptions) {
    if (trust?.format !== "kingcobra trust 1" || !Array.isArray(trust.chain)) {
      throw new TypeError("expected as trust the parsed JSON that 'kingcobra trust' prints");
    } else if (typeof signer?.sign !== "function") {
      throw new TypeError("expected a signer: await signerOf or signerFromPem");
    } else if (!/^[0-9a-f]{64}$/i.test(signer.id)) {
      throw new TypeError(`expected as the signer's id an Ed25519 key of 64 hexadecimal digits, got ${signer.id}`);
    } else if (!(timeoutMillis > 0)) {
      throw new TypeError(`expected a positive timeoutMillis, got ${timeoutMillis}`);
    }
    this.#trust = trust;
    this.#types = typesOf(trust);
    this.#gateway = new Gateway(new URL(gateway.replace(/(\/relay)?\/?$/, "/relay")), trust, signer);
    this.#timeoutMillis = timeoutMillis;
    this.#signer = signer;
    this.#address = gateway;
  }

  /** Asks for the id by which services know this client. That is its first key, so it can differ from the signer's id. */
  id(): Promise<string> {
    return this.#clientOf(this.#signer.id);
  }

  /** Signs this key's consent to become a client of a party, which is "" in a group of one owner. It sends nothing. */
  async consent(party: string, recovery: KeyRecovery): Promise<Consent> {
    if (typeof party !== "string" || (recovery !== "NONE" && recovery !== "BY_PARTY")) {
      throw new TypeError(`expected a party's name and "NONE" or "BY_PARTY", got ${party} and ${recovery}`);
    }
    const consent = await this.#sign("kingcobra permit 1", sized(party), sized(recovery));
    return { key: this.#signer.id, party, recovery, consent };
  }

  /** Signs the proof with which this unused key can become the key of the client with that id. It sends nothing. */
  async successorProof(client: string): Promise<SuccessorProof> {
    if (!/^[0-9a-f]{64}$/i.test(client)) {
      throw new TypeError(`expected a client's id of 64 hexadecimal digits, got ${client}`);
    }
    return { client, newKey: this.#signer.id, proof: await this.#sign("kingcobra successor key 1", fromHex(client)) };
  }

  /**
   * Replaces this client's key by an unused one, and returns the client that signs with it. Store the new key first.
   * After an error or a crash, keep both keys, and repeat the call.
   */
  async replaceKey(signer: Signer): Promise<Client<Paths>> {
    const next = new Client<Paths>({ gateway: this.#address, trust: this.#trust, signer, timeoutMillis: this.#timeoutMillis });
    try {
      // It needs no request id, because the group refuses this key after the first success.
      const { operation } = this.#request("clients.ReplaceKey", await next.successorProof(await this.id()));
      const { reply, file } = await this.#order(operation);
      this.#requireDone(reply, false, file);
    } catch (failure) {
      if (failure instanceof NotSentError) {
        throw failure;
      }
      // If the answer was lost, only the new key can learn the outcome.
      const ids = await Promise.all([next.id(), next.#clientOf(this.#signer.id)]).catch(() => undefined);
      if (!ids || ids[0] !== ids[1]) {
        throw failure;
      }
    }
    return next;
  }

  /**
   * Sends a command or a query. A command takes effect at most once.
   * Throws a RefusedError, a MoreApprovalsNeededError, a NotSentError or a NoAnswerError.
   */
  async call<Name extends keyof Requests<Paths> & string>(
    name: Name,
    ...rest: Arguments<RequestOf<Requests<Paths>[Name]>>
  ): Promise<AnswerOf<Requests<Paths>[Name]>> {
    return (await this.answer(name, ...rest)).value;
  }

  /** As call, and also returns the receipt. */
  async answer<Name extends keyof Requests<Paths> & string>(
    name: Name,
    ...rest: Arguments<RequestOf<Requests<Paths>[Name]>>
  ): Promise<Answer<AnswerOf<Requests<Paths>[Name]>>> {
    const [request = {}, requestId] = rest;
    const { entry, operation } = this.#request(name, request);
    const proven = await (entry.kind === "QUERY" ? this.#read(operation) : this.#execute(operation, requestId));
    const value = decode(this.#types[entry.answer], proven.reply.result);
    return { value, party: proven.party, batch: proven.batch, agreedTimeMicros: proven.agreedTimeMicros, receipt: proven.file };
  }

  /** A new request id. Store it before the call, to repeat that after a crash. */
  async requestId(id: string = crypto.randomUUID()): Promise<RequestId> {
    if (!/^[!-~]{1,128}$/.test(id)) {
      throw new TypeError("expected an id of 1 to 128 printable ASCII characters without spaces");
    } else if (Math.abs(Date.now() - this.#time.readAt) > TIME_AGE_MILLIS_MAX) {
      await (this.#askingTime ??= this.#order(ASK_TIME).finally(() => (this.#askingTime = undefined)));
    }
    return { id, firstSentMicros: Math.max(1, this.#time.micros) };
  }

  /** The retained events of some types of one service, in order and without a gap. */
  async *follow<Name extends keyof Events<Paths> & string>(
    names: readonly Name[],
    options: FollowOptions = {},
  ): AsyncGenerator<Followed<Events<Paths>, Name>, void> {
    const { subject = "", after = "oldest", pollMillis = 1_000, signal } = options;
    const entries = names.map(name => entryOf(this.#trust, name, true));
    if (new Set(entries.map(entry => entry.service)).size !== 1) {
      throw new TypeError(`expected events of one service, got [${names}]`);
    }
    const query = { name: `kingcobra.ReadEvents/${entries[0].service}` };
    const topics = entries.map(entry => (subject ? `${entry.name}/${subject}` : entry.name));
    const hashes = entries.map(entry => entry.typeHashes);
    for (let from = startOf(after); !signal?.aborted; ) {
      const { reply, file } = await this.#read(named(query, encode(READ_EVENTS, { ...from, topics, hashes })));
      const page = decode(PAGE, reply.result);
      const outcome = PAGE_OUTCOMES[page.outcome];
      if (outcome !== "CAUGHT_UP" && outcome !== "MORE") {
        throw new RefusedError(outcome, "the position is lost, so begin again", false, false, file);
      }
      for (const { position, timeMicros, topic, body } of page.events) {
        const index = topics.indexOf(topic);
        yield {
          name: names[index],
          value: decode(this.#types[entries[index].type], body),
          position: `${position.number}-${hex(long(position.hash))}`,
          agreedTimeMicros: Number(timeMicros),
        };
      }
      from = { start: 0, after: page.position };
      await pause(outcome === "MORE" ? 0 : pollMillis, signal);
    }
  }

  #request(name: string, request: unknown) {
    const entry = entryOf(this.#trust, name);
    const type = this.#types[entry.type];
    const body = encode(type, request, entry.name);
    return { entry, operation: named({ ...entry, typeHashes: hashesFor(type, request, entry.typeHashes) }, body) };
  }

  #clientOf(key: string): Promise<string> {
    return (this as Client).call("clients.ClientOf", { key }) as Promise<string>;
  }

  async #sign(purpose: string, ...parts: Bytes[]): Promise<string> {
    return hex(await signWith(this.#signer, sha256(sized(purpose), fromHex(this.#trust.group), ...parts)));
  }

  async #read(query: Operation): Promise<Proven> {
    const proven = await this.#order(orderedRead(query));
    this.#requireDone(proven.reply, false, proven.file);
    return proven;
  }

  async #execute(command: Operation, given?: RequestId): Promise<Proven> {
    if (!this.#trust.entries.some(entry => entry.name === EXECUTE_ONCE)) {
      throw new TypeError("the group has no request ids, so no command can be repeated safely: mount them");
    } else if (given != null && !(given.firstSentMicros > 0)) {
      // Without a time, a gateway could run a held attempt again after the id has expired.
      throw new TypeError("expected as request id the object of 'await client.requestId()'");
    }
    const requestId = given ?? (await this.requestId());
    const { reply: outer, party, file } = await this.#order(once(command, requestId), requestId).catch(failure => {
      throw given && failure instanceof NotSentError ? new NotSentError(failure.cause, given) : failure;
    });
    this.#requireDone(outer, false, file, requestId);
    const { reply, isFinal, batch, agreedTimeMicros } = decode(OUTCOME, outer.result);
    this.#requireDone(reply, isFinal, file, requestId);
    return { reply, party, batch: Number(batch), agreedTimeMicros: Number(agreedTimeMicros), file };
  }

  async #order(operation: Operation, requestId?: RequestId): Promise<Proven> {
    try {
      const proven = await this.#gateway.order(operation, this.#timeoutMillis);
      this.#time = { micros: Math.max(this.#time.micros, proven.agreedTimeMicros), readAt: Date.now() };
      return proven;
    } catch (cause) {
      throw cause instanceof NotSentError ? cause : new NoAnswerError(cause, requestId);
    }
  }

  #requireDone({ status, result, effective }: Reply, isFinal: boolean, receipt: Bytes, requestId?: RequestId): void {
    const name = this.#trust.statuses[status] ?? `STATUS_${status}`;
    const pending = effective && name === "APPROVAL_RECORDED" && APPROVALS_SO_FAR.exec(textOf(result));
    if (pending) {
      throw new MoreApprovalsNeededError(Number(pending[1]), receipt, requestId);
    } else if (name !== "DONE") {
      const [reason, ...rest] = name === "REFUSED" ? textOf(result).split(": ") : [name, textOf(result)];
      throw new RefusedError(reason, rest.join(": "), isFinal, effective, receipt, requestId);
    }
  }
}
