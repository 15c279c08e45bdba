#!/usr/bin/env bash
# @transmute/rfc9162 0.0.5 refuses the consistency proofs of RFC 9162, section 2.1.4.1, whenever the older tree has 1, 2, 4, 8 ...
# leaves. It accepts them for all other sizes, and its roots are the RFC's.
# It expects the older root as an extra first element of the proof, where the RFC has the verifier add it.
# Why it matters: a log's proofs pass most tests with this library, and then fail at every power of two. Use it for inclusion only.
source "$(dirname "$0")/common.bash"
packages @transmute/rfc9162@0.0.5
cat >"$folder/consistency.mjs" <<'JS'
import { createHash } from 'node:crypto'
import library from '@transmute/rfc9162'

const hash = (tag, ...parts) => new Uint8Array(createHash('sha256').update(Buffer.concat([Buffer.of(tag), ...parts])).digest())
const split = (n) => 2 ** Math.ceil(Math.log2(n) - 1)
const root = (d) => d.length === 1 ? hash(0, d[0]) : hash(1, root(d.slice(0, split(d.length))), root(d.slice(split(d.length))))
function proof(m, d, isWhole) {
  const k = split(d.length)
  if (m === d.length) return isWhole ? [] : [root(d)]
  return m <= k ? [...proof(m, d.slice(0, k), isWhole), root(d.slice(k))] : [...proof(m - k, d.slice(k), false), root(d.slice(0, k))]
}

const entries = Array.from({ length: 17 }, (_, i) => Buffer.from(`entry ${i}`))
const accepts = (m, path) => library.RFC9162.verifyConsistencyProof(
  root(entries.slice(0, m)), root(entries), { tree_size_1: m, tree_size_2: 17, consistency_path: path })
const refused = []
const mended = []
for (let m = 1; m < 17; m++) {
  if (!await accepts(m, proof(m, entries, true))) {
    refused.push(m)
    if (await accepts(m, [root(entries.slice(0, m)), ...proof(m, entries, true)])) mended.push(m)
  }
}
console.log('same root as the RFC:', Buffer.from(await library.RFC9162.MTH(entries)).equals(root(entries)))
console.log('refused from sizes:', refused.join(' '))
console.log('accepted with the older root in front:', mended.join(' '))
JS
expect "same root as the RFC: true
refused from sizes: 1 2 4 8 16
accepted with the older root in front: 1 2 4 8 16" "$(node "$folder/consistency.mjs")"
