// RelayVectorsTest writes the vectors with the Java library.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { fromHex, hex, sha256 } from "../dist/bytes.js";
import { decode, encode, record } from "../dist/codec.js";
import { ASK_TIME, named, once, orderedRead, seal, signerFromPem } from "../dist/envelope.js";
import { InvalidReceiptError, ReceiptCheck, rootOf } from "../dist/receipt.js";
import { entryOf, typesOf } from "../dist/trust.js";

const vectors = JSON.parse(readFileSync(new URL("../vectors.json", import.meta.url)));
const { trust } = vectors;
const typeOf = name => typesOf(trust)[entryOf(trust, name).type];

test("values have the canonical encoding", () => {
  for (const { name, value, bytes } of vectors.values) {
    assert.equal(hex(encode(typeOf(name), value)), bytes);
    assert.deepEqual(decode(typeOf(name), fromHex(bytes)), value);
  }
});

test("each spelling is read and answered as a gateway does it", () => {
  const type = typeOf("/samples/Spelling");
  for (const { field, given, bytes, answered } of vectors.spellings) {
    const encoded = () => hex(encode(type, { [field]: JSON.parse(given) }));
    if (bytes !== null) {
      assert.equal(encoded(), bytes, given);
      assert.deepEqual(decode(type, fromHex(bytes))[field], JSON.parse(answered));
    } else {
      assert.throws(encoded, new RegExp(`TypeError.*${field}$`), given);
    }
  }
});

test("a value that does not fit is refused by its field", () => {
  const { name, value } = vectors.values[0];
  const wrong = { flag: 1, count: 2 ** 31, amount: 2 ** 53, text: "\ud800", colour: "PINK", data: "f", numbers: 1 };
  for (const [field, bad] of Object.entries({ ...wrong, at: new Date(), shape: {}, price: undefined })) {
    assert.throws(() => encode(typeOf(name), { ...value, [field]: bad }), new RegExp(`TypeError.*${field}$`));
  }
  assert.throws(() => encode(typeOf(name), { ...value, amuont: 1 }), /no other fields/);
});

test("a number of a widened field is never cut", () => {
  const read = count => decode(record({ count: "INT32" }), encode(record({ count: "INT64" }), { count }));
  assert.deepEqual(read(-1), { count: -1 });
  assert.throws(() => read(2 ** 32), /renew the trust file/);
});

test("envelopes are those of the Java library", async () => {
  const der = Buffer.from(`302e020100300506032b657004220420${vectors.seed}`, "hex").toString("base64");
  const signer = await signerFromPem(`-----BEGIN PRIVATE KEY-----\n${der}\n-----END PRIVATE KEY-----\n`);
  for (const { name, value, requestId, instance, number, bytes } of vectors.envelopes) {
    const request = name && named(entryOf(trust, name), encode(typeOf(name), value));
    const operation = requestId ? once(request, requestId) : name ? orderedRead(request) : ASK_TIME;
    assert.equal(hex(await seal(trust.group, signer, BigInt(instance), BigInt(number), operation, 0)), bytes);
  }
});

const verify = (file, check = new ReceiptCheck(trust)) => check.verify(file, fromHex(vectors.envelopes[0].bytes));
const fileOf = name => fromHex(vectors.receipts.find(receipt => receipt.name === name).file);

for (const { name, valid } of vectors.receipts) {
  test(`a receipt is ${valid ? "valid" : "invalid"}: ${name}`, async () => {
    if (valid) {
      assert.equal(hex((await verify(fileOf(name))).reply.result), vectors.result);
    } else {
      await assert.rejects(verify(fileOf(name)), error => error instanceof InvalidReceiptError && !error.cause);
    }
  });
}

test("a retired key stays retired when a later receipt hides the change", async () => {
  const check = new ReceiptCheck(trust);
  await verify(fileOf("a quorum after a change of keys"), check);
  await assert.rejects(verify(fileOf("a quorum"), check), /has 2/);
});

test("no byte of a receipt can be changed", async () => {
  const file = fileOf("a quorum");
  for (let at = 0; at < file.length; at++) {
    await assert.rejects(verify(file.with(at, file[at] ^ 1)), InvalidReceiptError, `byte ${at}`);
  }
});

/** The recursive definition of the tree, over the entries from one number up to another. */
async function tree(from, to) {
  if (to - from === 1) {
    return { root: await sha256([0], [from]), paths: [[]] };
  }
  const middle = from + 2 ** Math.floor(Math.log2(to - from - 1));
  const [left, right] = [await tree(from, middle), await tree(middle, to)];
  const paths = [...left.paths.map(path => [...path, right.root]), ...right.paths.map(path => [...path, left.root])];
  return { root: await sha256([1], left.root, right.root), paths };
}

test("each path in trees of 1 to 20 entries leads to the root", async () => {
  for (let count = 1; count <= 20; count++) {
    for (const [index, path] of (await tree(0, count)).paths.entries()) {
      assert.equal(hex(await rootOf(Uint8Array.of(index), index, count, path)), vectors.roots[count - 1]);
    }
  }
});
