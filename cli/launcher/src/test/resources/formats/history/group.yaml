# A KingCobra group (docs/reference/configuration.md). This file holds no secret.
# The group id covers 'genesis' and 'rules', so they cannot be edited.
group: e8a7456cbd2eb312c75f58f1dafc83f1d84ce5b257535e267d42e463cd85b6bd
replicas:
  0: localhost:25001
services:
  arbiters: ''
  bond: '100'
  feePerSeat: '1'
  paymentRetention: 400d
  requestIdSeconds: '86400'
  responseSeconds: '3600'
  supplyCap: '1000000000000'
genesis:
  nonce: e4acd96affd76ec41f5384df7a84644a7a43aae3ce2306d36880d104de203e9d
  authority: 7784586696920ed14b27e547ef75cdbe82241a6aa46625ba7a78dc1e55f82f5d
  keys:
    0: 633d1c660d2e3d6eee7ada9f7b33a35fe63d9ce4a405f139c04435b3013e0ae4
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
