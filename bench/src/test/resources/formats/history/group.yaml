# A KingCobra group (docs/network.md). This file holds no secret.
# The group id covers 'genesis' and 'rules', so they cannot be edited.
group: 5e9aa0c87876f1cc8d2b02e2554b7a48a40703c06b304266f3b80af3edfd64d9
replicas:
  0: localhost:18501
services:
  arbiters: ''
  bond: '100'
  feePerSeat: '1'
  requestIdSeconds: '86400'
  responseSeconds: '3600'
  supplyCap: '1000000000000'
genesis:
  nonce: d03978caba6b044aa44db1ca9e1065c37a43aae3ce2306d36880d104de203e9d
  authority: 3d5a6887cf6580a649e11db15186824e5fb6aff2007d7568db317779e50d4e72
  keys:
    0: 853e2696740b499b11e63b6edeefa5286de5909349aaad1214adee71418c1531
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
