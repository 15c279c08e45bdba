# A KingCobra group (docs/network.md). This file holds no secret.
# The group id covers 'genesis' and 'rules', so they cannot be edited.
group: 0aa323945f834cfa76d548f72336b1ea7b1632fbdf5ae116ca1efeaa7c062295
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
  nonce: e9254ff44a9ba91c545679b50144c9937a43aae3ce2306d36880d104de203e9d
  authority: ec50067fe7cc3b02962524bf063fdab22ce4c6795d15e14241dc308de7719948
  keys:
    0: 20b5de674dc7660e15e11607862a6a7a395ffc913b13c282cf67959be48a3cf0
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
