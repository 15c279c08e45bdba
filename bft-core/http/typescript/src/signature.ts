// Ed25519 through Web Crypto, whose every call is a task for another thread. So no work is requested twice.
import { type Bytes, concat, fromHex, hex, sha256 } from "./bytes.js";

/** More than the voters of a group, and than their signatures of the batches that answer the calls in flight. */
const ENTRIES_MAX = 256;

/** The results for the latest keys. A gateway can invent any number of keys, so the oldest result is dropped. */
class Memo<T> {
  readonly #results = new Map<string, T>();

  get(key: string, compute: () => T): T {
    const result = this.#results.get(key) ?? compute();
    if (this.#results.set(key, result).size > ENTRIES_MAX) {
      this.#results.delete(this.#results.keys().next().value!);
    }
    return result;
  }
}

const publicKeys = new Memo<Promise<CryptoKey>>();

/** Whether Web Crypto accepts the signature for this key, which is given in hexadecimal. */
export async function verifies(key: string, message: Bytes, signature: Bytes): Promise<boolean> {
  const imported = publicKeys.get(key, () => crypto.subtle.importKey("raw", concat([fromHex(key)]), "Ed25519", false, ["verify"]));
  return crypto.subtle.verify("Ed25519", await imported, concat([signature]), concat([message]));
}

const FIELD_PRIME = 2n ** 255n - 19n;
const GROUP_ORDER = 2n ** 252n + 27742317777372353535851937790883648493n;

/** The replicas' rule is stricter than Web Crypto, which accepts a signature with the nonce 0. */
function isCanonical(signature: Bytes): boolean {
  const [r, s] = [0, 32].map(at => BigInt(`0x${hex(concat([signature.subarray(at, at + 32)]).reverse())}`));
  const y = BigInt.asUintN(255, r);
  return y >= 2n && y < FIELD_PRIME && s < GROUP_ORDER;
}

/** Checks the signatures of replicas. A replica signs a batch once, so all receipts of that batch share one check. */
export class ReplicaSignatures {
  readonly #verdicts = new Memo<Promise<boolean>>();

  async isSigned(key: string, message: Bytes, signature: Bytes): Promise<boolean> {
    if (!/^[0-9a-f]{64}$/i.test(key) || signature.length !== 64) {
      return false;
    }
    const id = hex(sha256(fromHex(key), signature, message));
    return this.#verdicts.get(id, async () => isCanonical(signature) && verifies(key, message, signature));
  }
}
