#!/usr/bin/env bash
# A correct COSE_Sign1 with an Ed25519 key, under the algorithm ids -8 (EdDSA, RFC 9053) and -19 (Ed25519, which replaces it).
# @transmute/cose 0.2.11 refuses both. It asks for a "fully specified" algorithm also when the key names one: it knows only ECDSA.
# @auth0/cose 1.0.2 accepts -8 and refuses -19.
# Why it matters: receipts must use the older id, and @transmute/cose needs another library as its verifier of signatures.
source "$(dirname "$0")/common.bash"
packages @transmute/cose@0.2.11 @auth0/cose@1.0.2
cat >"$folder/algorithms.mjs" <<'JS'
import { generateKeyPairSync, sign } from 'node:crypto'
import { Sign1 } from '@auth0/cose'
import cose from '@transmute/cose'

const { publicKey, privateKey } = generateKeyPairSync('ed25519')
const payload = Buffer.from('hello')
const outcome = async (check) => { try { await check(); return 'valid' } catch (error) { return error.message } }
for (const [id, alg] of [[-8, 'EdDSA'], [-19, 'Ed25519']]) {
  const header = cose.cbor.encode(new Map([[1, id]]))
  const signature = sign(null, cose.cbor.encode(['Signature1', header, Buffer.alloc(0), payload]), privateKey)
  const coseSign1 = cose.cbor.encode(new cose.cbor.Tagged(18, [header, new Map(), payload, signature]))
  const resolver = { resolve: async () => ({ ...publicKey.export({ format: 'jwk' }), alg }) }
  console.log(`${id}, @transmute/cose:`, await outcome(() => cose.attached.verifier({ resolver }).verify({ coseSign1 })))
  console.log(`${id}, @auth0/cose:`, await outcome(() => Sign1.decode(coseSign1).verify(publicKey)))
}
JS
expect "-8, @transmute/cose: This library requires keys to contain fully specified algorithms
-8, @auth0/cose: valid
-19, @transmute/cose: This library requires keys to contain fully specified algorithms
-19, @auth0/cose: Unsupported algorithm -19" "$(node "$folder/algorithms.mjs")"
