# A KingCobra group (docs/reference/configuration.md). This file holds no secret.
# The group id covers 'genesis' and 'rules', so they cannot be edited.
group: da96228f8b5e8bbe0bb4adc9d080fc61c4a26abdb4e1dd01806a5963e818c309
replicas:
  0: localhost:22501
services:
  arbiters: ''
  bond: '100'
  feePerSeat: '1'
  requestIdSeconds: '86400'
  responseSeconds: '3600'
  supplyCap: '1000000000000'
genesis:
  nonce: 8d62d9f621302a9665c240498d3968537a43aae3ce2306d36880d104de203e9d
  authority: 2ac04cd5421ad6d9d72cb944a81bec44ea62e685d1703361375a3a32ba0016dd
  keys:
    0: 4b3c1c991afbc4584e14f674bff17800010f8087cb3db3b041ff72ba9d40ed68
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
