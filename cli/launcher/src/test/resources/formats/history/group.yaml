# A KingCobra group (docs/reference/configuration.md). This file holds no secret.
# The group id covers 'genesis' and 'rules', so they cannot be edited.
group: ad013eadd31e64ccbf4c9c7118952e83bcf79b86a115a5e48480c4fc9b93903d
replicas:
  0: localhost:18001
services:
  arbiters: ''
  bond: '100'
  feePerSeat: '1'
  requestIdSeconds: '86400'
  responseSeconds: '3600'
  supplyCap: '1000000000000'
genesis:
  nonce: 35102b06a42f0cb91466a89faa43f6947a43aae3ce2306d36880d104de203e9d
  authority: e76decaf55343c65be01939a1bc98c283972ad638f3f67899584025f43ae27a7
  keys:
    0: cc52e8dee71d91d9727d20d8f3a3280542a7cb40a223640899d032f31e15a0de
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
