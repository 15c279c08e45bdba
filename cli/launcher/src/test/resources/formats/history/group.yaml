# A KingCobra group (docs/reference/configuration.md). This file holds no secret.
# The group id covers 'genesis' and 'rules', so they cannot be edited.
group: e146b49b6cddc4d1ea7870795e356afd6fedbe5ff150b27a066b231b4f7f2fca
replicas:
  0: localhost:16001
services:
  arbiters: ''
  bond: '100'
  feePerSeat: '1'
  paymentRetention: 400d
  requestIdSeconds: '86400'
  responseSeconds: '3600'
  supplyCap: '1000000000000'
genesis:
  nonce: 02ec42ac76f924faefd6ca0a401584927a43aae3ce2306d36880d104de203e9d
  authority: d94c372d86f3017567e21c40012d6711e9d315007cadc1ce5591b5ef1a277133
  keys:
    0: 39e0ec7f5af6378f1a27b15c4ffdc5fbd42fc6aee82bf4e22303fd56cd3c98f4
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
