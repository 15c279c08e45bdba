# A KingCobra group (docs/reference/configuration.md). This file holds no secret.
# The group id covers 'genesis' and 'rules', so they cannot be edited.
group: 22304a5bd14ef226a8aad3699305002993e37fc0f7fca57014188d46fad6783d
replicas:
  0: localhost:20001
services:
  arbiters: ''
  bond: '100'
  feePerSeat: '1'
  requestIdSeconds: '86400'
  responseSeconds: '3600'
  supplyCap: '1000000000000'
genesis:
  nonce: af6ef1d9c65d4dfd9e651e9fc562b82e7a43aae3ce2306d36880d104de203e9d
  authority: 23870ed9965957734535304bfb9e04b952b14d0ef1c6fea9ca51736ee548a590
  keys:
    0: 2d97bce477b683c60d13389a5a0d9983235e029171036545d8ac47eef5f82926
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
