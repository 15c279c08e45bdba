# A KingCobra group (docs/reference/configuration.md). This file holds no secret.
# The group id covers 'genesis' and 'rules', so they cannot be edited.
group: f4ed2ac185b63ee3a84e553252d95e8f46ab68c69de35814f4b873dfda9759d0
replicas:
  0: localhost:27001
services:
  arbiters: ''
  bond: '100'
  feePerSeat: '1'
  paymentRetention: 400d
  requestIdSeconds: '86400'
  responseSeconds: '3600'
  supplyCap: '1000000000000'
genesis:
  nonce: cc1c3d3ff134dd7cc313b8d872aeade07a43aae3ce2306d36880d104de203e9d
  authority: 1ad9fe8f2e2424041ae62369a362b92c9976f3c801275293fe6e39b4ca615c6d
  keys:
    0: e7fb0a86ddfae0cecc75e905ce3ba1ac49402887bf3987a729867b5102f75f41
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
