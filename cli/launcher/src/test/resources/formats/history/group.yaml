# A KingCobra group (docs/reference/configuration.md). This file holds no secret.
# The group id covers 'genesis' and 'rules', so they cannot be edited.
group: 5c9bfd520e4b7a3742728fb2feaea499dc0c50eca5e53934be2a118fbf5ad279
replicas:
  0: localhost:14501
services:
  arbiters: ''
  bond: '100'
  feePerSeat: '1'
  requestIdSeconds: '86400'
  responseSeconds: '3600'
  supplyCap: '1000000000000'
genesis:
  nonce: fa869f28d9ea88364ea8b480dd353b317a43aae3ce2306d36880d104de203e9d
  authority: 2ec214fe05aff2185def47f858b68abf7f222e9ddd72c421754de1b741dcf0f3
  keys:
    0: 21e2e767a4472d62d2c8dfe4ba58ca122762a55e1dfbed3e171573c041ce67e4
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
