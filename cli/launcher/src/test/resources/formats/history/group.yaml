# A KingCobra group (docs/reference/configuration.md). This file holds no secret.
# The group id covers 'genesis' and 'rules', so they cannot be edited.
group: 48cd2f7fd0062690570a94ecb0a3e035af4562695f2a54132acc63a87d1dcf37
replicas:
  0: localhost:26001
services:
  arbiters: ''
  bond: '100'
  feePerSeat: '1'
  paymentRetention: 400d
  requestIdSeconds: '86400'
  responseSeconds: '3600'
  supplyCap: '1000000000000'
genesis:
  nonce: 061bde798f29b210d7e794b90eb2fe8e7a43aae3ce2306d36880d104de203e9d
  authority: 04cf7954326a2d8df3c0eb4610e950b319c1e1daf95086afdd77fa49c3c1d6f7
  keys:
    0: ab7d147b375610e412470f0017f29bc89647146d12f61ef88d857fc0be704b7c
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
