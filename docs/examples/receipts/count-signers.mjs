// Checks KingCobra receipts with other people's COSE libraries (docs/how-to/prove-and-audit.md).
//   npm ci && node count-signers.mjs GROUP_ID KEY,KEY,... FILE...
// The keys are those of all voting replicas, in hexadecimal. Take them from a source that you trust, not from the file.
import { createHash, createPublicKey } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { Sign1 } from '@auth0/cose'
import cose from '@transmute/cose'

const [group, keyList, ...files] = process.argv.slice(2)
const keys = new Set(keyList.split(','))
const quorum = Math.floor((keys.size + Math.floor((keys.size - 1) / 3)) / 2) + 1
const hex = (bytes) => Buffer.from(bytes).toString('hex')

// @transmute/cose follows the path to the root. It knows only ECDSA, so @auth0/cose checks the Ed25519 signature.
async function signerOf(receipt, entry) {
  const kid = Buffer.from(cose.cbor.decode(cose.cbor.decode(receipt).value[0]).get(4))
  const key = createPublicKey({ format: 'jwk', key: { kty: 'OKP', crv: 'Ed25519', x: kid.toString('base64url') } })
  const verifier = { verify: ({ coseSign1, payload }) => Sign1.decode(coseSign1).verify(key, { detachedPayload: payload }) }
  await cose.receipt.inclusion.verify({ entry: await cose.receipt.leaf(entry), receipt, verifier })
  return hex(kid)
}

for (const file of files) {
  const [, , , , [request, entry, ...receipts]] = cose.cbor.decode(readFileSync(file))
  const [entryGroup, sequence, requestDigest] = cose.cbor.decode(entry)
  const fits = hex(entryGroup) === group && sequence > 0
    && hex(requestDigest) === createHash('sha256').update(request).digest('hex')
  const signers = await Promise.all(receipts.map((receipt) => signerOf(receipt, entry).catch(() => 'nobody')))
  const count = fits ? new Set(signers.filter((signer) => keys.has(signer))).size : 0
  console.log(`${file}: ${count} of ${keys.size} replicas signed: ${count >= quorum ? 'valid' : 'REFUSED'}`)
  if (count < quorum) process.exitCode = 1
}
