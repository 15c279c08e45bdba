# A KingCobra group (docs/reference/configuration.md). This file holds no secret.
# The group id covers 'genesis' and 'rules', so they cannot be edited.
group: ea52c7896278f157c22c8ce7fc6c4bd4b1f204ec8423a3cf99ed8218fc4efa34
replicas:
  0: localhost:15001
services:
  arbiters: ''
  bond: '100'
  feePerSeat: '1'
  requestIdSeconds: '86400'
  responseSeconds: '3600'
  supplyCap: '1000000000000'
genesis:
  nonce: 8b80957b12089a92199728a581c9b0077a43aae3ce2306d36880d104de203e9d
  authority: 125227852484a148b430229fcac527b306cc0891c282d1c1dc67d1fb22a0b157
  keys:
    0: 166a1483e26dd7a17a49f550d8c16ede56d03a42da8c6ba4120786ded6620cad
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
