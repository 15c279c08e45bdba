# A KingCobra group (docs/reference/configuration.md). This file holds no secret.
# The group id covers 'genesis' and 'rules', so they cannot be edited.
group: ab7840691d330c0e1471edf7dc0bd78c116dc57c159e92549d52413afa153af0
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
  nonce: 679aa9dcc86c5b867b286225899131827a43aae3ce2306d36880d104de203e9d
  authority: cdf715b1860a2f3107d9e82c3bcf34b4aa033f9de669758a8f1570e3ce2d196d
  keys:
    0: 7823d120ebe70a4ad972c40f93fb05149439fec7846c6030f09f545f4e78e045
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
