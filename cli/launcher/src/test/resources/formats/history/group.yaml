# A KingCobra group (docs/reference/configuration.md). This file holds no secret.
# The group id covers 'genesis' and 'rules', so they cannot be edited.
group: 6bc5b5d66c89fd0b810184d77bc67e6d939657651492c21f86c65e65ba97821b
replicas:
  0: localhost:15501
services:
  arbiters: ''
  bond: '100'
  feePerSeat: '1'
  paymentRetention: 400d
  requestIdSeconds: '86400'
  responseSeconds: '3600'
  supplyCap: '1000000000000'
genesis:
  nonce: b8825d485218c1a28f8b9f3f03eaeba17a43aae3ce2306d36880d104de203e9d
  authority: 09bd47a980c75a3a92c5bf5efefd38aaac855512715b46f9e42139ce19849c19
  keys:
    0: 88a0eb1965a467868280b1666747c1d11a32f8838e2b540aba0576e930b17c41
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
