# A KingCobra group (docs/reference/configuration.md). This file holds no secret.
# The group id covers 'genesis' and 'rules', so they cannot be edited.
group: 8fce7f906bddf09c941d3800d35780c0b4dba045564f3d29a8ca272a37ee4b61
replicas:
  0: localhost:11501
services:
  arbiters: ''
  bond: '100'
  feePerSeat: '1'
  requestIdSeconds: '86400'
  responseSeconds: '3600'
  supplyCap: '1000000000000'
genesis:
  nonce: db4cf21165be7b4e7cf4e82213987a3b7a43aae3ce2306d36880d104de203e9d
  authority: 4eb9073601c6677dab5ff3f442a4827c8255346416780c91579fdc9d4e1320ab
  keys:
    0: 4d7e16612b1db18f6a28217be489791bfbf14e0c2505402430458112e22c282f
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
