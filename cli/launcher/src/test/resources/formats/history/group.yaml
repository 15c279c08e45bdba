# A KingCobra group (docs/reference/configuration.md). This file holds no secret.
# The group id covers 'genesis' and 'rules', so they cannot be edited.
group: 33dc8da522b02e4e45bc8f975ce2cd1c0c42e1dc5ced225321ac7d2ae3d5c057
replicas:
  0: localhost:23001
services:
  arbiters: ''
  bond: '100'
  feePerSeat: '1'
  requestIdSeconds: '86400'
  responseSeconds: '3600'
  supplyCap: '1000000000000'
genesis:
  nonce: 005ebb63414f8154981c046e954b99997a43aae3ce2306d36880d104de203e9d
  authority: 3d4f05bd39db658bfb1859b968ce4f685c29fedf0ed38ceccce5ef8f6ab2b25c
  keys:
    0: 7f1d4e9bb0d5a38626938d0a6205377c8fc7df73dc8d53d66ae6c220c6c265ee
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
