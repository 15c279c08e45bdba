# A KingCobra group (docs/reference/configuration.md). This file holds no secret.
# The group id covers 'genesis' and 'rules', so they cannot be edited.
group: 3e08c5f454241471956c8a13060282794e054201f292c12d47fb7675bee32d25
replicas:
  0: localhost:22001
services:
  arbiters: ''
  bond: '100'
  feePerSeat: '1'
  paymentRetention: 400d
  requestIdSeconds: '86400'
  responseSeconds: '3600'
  supplyCap: '1000000000000'
genesis:
  nonce: 2428ea1c750c4e66e506efb551ce700b7a43aae3ce2306d36880d104de203e9d
  authority: 353225f586233204451f94c1ac6e16700c8e002e31a9799f64f93360a0563773
  keys:
    0: a284d9715c1f261e3cf1d374317c273aadaef5e6d2b012ef58eacbe2178a4c90
  parties: acme
  operators: acme
rules:
  window: 8
  checkpointInterval: 252
  clientsMax: 26214
  rememberedBytesMax: 33554432
  pageBytes: 65536
  batchEnvelopesMax: 400
  envelopeBytesMax: 131072
  storedMebibytesMax: 2560
