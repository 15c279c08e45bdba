# A KingCobra group (docs/reference/configuration.md). This file holds no secret.
# The group id covers 'genesis' and 'rules', so they cannot be edited.
group: 1a62aa59d0ad60d506ba6f177229f582fc78218ce52d9f5b2ad0e21a1a98cb01
replicas:
  0: localhost:11501
services:
  arbiters: ''
  bond: '100'
  feePerSeat: '1'
  paymentRetention: 400d
  requestIdSeconds: '86400'
  responseSeconds: '3600'
  supplyCap: '1000000000000'
genesis:
  nonce: f75fe039b57958aa03e94d09faf42d4f7a43aae3ce2306d36880d104de203e9d
  authority: 5b2dc89bcf7bf3c47dcf9d65e647687520c199e71b72608550185d3cdb394721
  keys:
    0: ea9b2d3c8d41ba6dd0aa5ab1a9b191287cf91428d392caa7bf6d5ac5fbeb8f14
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
