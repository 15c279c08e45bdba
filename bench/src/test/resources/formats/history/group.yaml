# A KingCobra group (docs/reference/configuration.md). This file holds no secret.
# The group id covers 'genesis' and 'rules', so they cannot be edited.
group: 677e79fa266fe638ef53e11e8d55e85ca8f311cc0bbeacec9ff7fbcbcfe34725
replicas:
  0: localhost:21501
services:
  arbiters: ''
  bond: '100'
  feePerSeat: '1'
  requestIdSeconds: '86400'
  responseSeconds: '3600'
  supplyCap: '1000000000000'
genesis:
  nonce: baa85d4e7c1abe9e0b17107631eef9637a43aae3ce2306d36880d104de203e9d
  authority: 181635fa6ba85171b331eba3d7920c42a180fc180002c74456927e49069399e6
  keys:
    0: 76592b0c0ddbf660c0332d1ce62a1e9406abd5126acc09edca82cfe5ef463279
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
