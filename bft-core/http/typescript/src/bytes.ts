import { sha256 as hash } from "@noble/hashes/sha2.js";
import { bytesToHex, hexToBytes } from "@noble/hashes/utils.js";

export type Bytes = Uint8Array;

const ENCODER = new TextEncoder();
const DECODER = new TextDecoder("utf-8", { ignoreBOM: true });

export const utf8 = (text: string): Bytes => ENCODER.encode(text);

/** A leading byte order mark is part of the text. */
export const textOf = (bytes: Bytes): string => DECODER.decode(bytes);

export const hex = (bytes: Bytes): string => bytesToHex(bytes instanceof Uint8Array ? bytes : Uint8Array.from(bytes));

export function fromHex(text: string): Bytes {
  if (typeof text !== "string" || text.length % 2 !== 0 || /[^0-9a-f]/i.test(text)) {
    throw new TypeError("expected pairs of hexadecimal digits");
  }
  return hexToBytes(text);
}

export function concat(parts: Bytes[]): Uint8Array<ArrayBuffer> {
  const all = new Uint8Array(parts.reduce((sum, part) => sum + part.length, 0));
  let offset = 0;
  for (const part of parts) {
    all.set(part, offset);
    offset += part.length;
  }
  return all;
}

/** Eight bytes, most significant first. */
export function long(value: number | bigint | string): Bytes {
  const view = new DataView(new ArrayBuffer(8));
  view.setBigUint64(0, BigInt(value));
  return new Uint8Array(view.buffer);
}

/** A text after its length. */
export const sized = (text: string): Bytes => concat([long(utf8(text).length), utf8(text)]);

/** A receipt needs many hashes of a few bytes. Web Crypto would hand each to another thread, which costs far more. */
export const sha256 = (...parts: Bytes[]): Bytes => hash(concat(parts));
