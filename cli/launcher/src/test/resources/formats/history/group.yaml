# A KingCobra group (docs/reference/configuration.md). This file holds no secret.
# The group id covers 'genesis' and 'rules', so they cannot be edited.
group: 1d776f627129e67cc664bfaa4fd13e33112f54a8c200439563ef5f477d06c98b
replicas:
  0: localhost:27501
services:
  arbiters: ''
  bond: '100'
  feePerSeat: '1'
  paymentRetention: 400d
  requestIdSeconds: '86400'
  responseSeconds: '3600'
  supplyCap: '1000000000000'
genesis:
  nonce: 05e6785bf34284b02ef7e44b088ca4617a43aae3ce2306d36880d104de203e9d
  authority: 7df15f908cd07835517bbb67bc11ec9db7b310c847624dd34fc382168cec1821
  keys:
    0: f5bdc6821ffeb908f11254b64273017ceba57735a63f53b8f6eed8470565701b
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
