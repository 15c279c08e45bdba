# A KingCobra group (docs/reference/configuration.md). This file holds no secret.
# The group id covers 'genesis' and 'rules', so they cannot be edited.
group: 22bb0b53979762ba01fdc115779d8b4e87f52726bc3059fc96cc13515d93c203
replicas:
  0: localhost:12501
services:
  arbiters: ''
  bond: '100'
  feePerSeat: '1'
  paymentRetention: 400d
  requestIdSeconds: '86400'
  responseSeconds: '3600'
  supplyCap: '1000000000000'
genesis:
  nonce: 9715b3470844fab9eb2c7594ee0b0f447a43aae3ce2306d36880d104de203e9d
  authority: 01353a03329c918bf2123abd3b8029e91e2c9a4e056c21b40696c5721a808672
  keys:
    0: 04a5aa14b4c85abab6e32f6838e961a21f81948c441634e3354bddbce2bb6d1b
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
