# A KingCobra group (docs/reference/configuration.md). This file holds no secret.
# The group id covers 'genesis' and 'rules', so they cannot be edited.
group: 8bee8b1c3c7475695c69984d5421b4f0df302a6e139b4300fbaa85fafa43ffb1
replicas:
  0: localhost:18501
services:
  arbiters: ''
  bond: '100'
  feePerSeat: '1'
  requestIdSeconds: '86400'
  responseSeconds: '3600'
  supplyCap: '1000000000000'
genesis:
  nonce: 65a5d0096903bcb1d8ac07aa6629b7177a43aae3ce2306d36880d104de203e9d
  authority: 5a1d8eaf37884fd06a91fdbb2c5215342d2305a83a3cd9765c72b2e033fce110
  keys:
    0: aff1a312c736dcaabf1b447be2ecf497c5460099d27a900b25601a5cd8c5157f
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
