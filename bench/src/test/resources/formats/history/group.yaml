# A KingCobra group (docs/network.md). This file holds no secret.
# The group id covers 'genesis' and 'rules', so they cannot be edited.
group: 6c8ba82062fdded623af10eb663b092b71d3ee2b79885fabbb119edc41338a33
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
  nonce: 4f97ebcbd82ba7813cbe9af2d0dcb5547a43aae3ce2306d36880d104de203e9d
  authority: b86d4e44d87212106efdcdab95cd4394fa6b6b96553e5252a615808558b8b2af
  keys:
    0: 2afe988db26edacdbb31c1bd1b9cdd4d6148a99092f0850be8301ae55c6bf615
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
