# A KingCobra group (docs/reference/configuration.md). This file holds no secret.
# The group id covers 'genesis' and 'rules', so they cannot be edited.
group: 47b8a5ee0ac2c11b151889752f4e0efbadff6eb42252feaf7fe47a7f5a8e4be0
replicas:
  0: localhost:26501
services:
  arbiters: ''
  bond: '100'
  feePerSeat: '1'
  requestIdSeconds: '86400'
  responseSeconds: '3600'
  supplyCap: '1000000000000'
genesis:
  nonce: 3a341ebb2fecec731133d077127c13177a43aae3ce2306d36880d104de203e9d
  authority: 168922afb31bbcfbeb8ebea9f3fabb80bff05561a8d3806567b45f25ba2c72c3
  keys:
    0: a1c9b9d11e133b9fd28954d20d20b5f59ca4eae95a52565a7168c112bccf6677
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
