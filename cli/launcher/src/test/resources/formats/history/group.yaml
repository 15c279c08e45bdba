# A KingCobra group (docs/reference/configuration.md). This file holds no secret.
# The group id covers 'genesis' and 'rules', so they cannot be edited.
group: 8f9b09e9eb9467c7236dfe418435303f540cbbdd624ca997f14ac30d8a5bed4a
replicas:
  0: localhost:11001
services:
  arbiters: ''
  bond: '100'
  feePerSeat: '1'
  requestIdSeconds: '86400'
  responseSeconds: '3600'
  supplyCap: '1000000000000'
genesis:
  nonce: e677286d077118d86d579c5ff19b65977a43aae3ce2306d36880d104de203e9d
  authority: 17b832c0a78ee11e2eb94ee34ccd2c6eb5a760a2a1e2e4fe74b2e233ce13a742
  keys:
    0: a8c6fcab4b54f96f35e33d49a064675271051fe11cc1513250b401eae1198026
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
