# A KingCobra group (docs/reference/configuration.md). This file holds no secret.
# The group id covers 'genesis' and 'rules', so they cannot be edited.
group: 07192699761cfe36458655c760c55a325544af96f63836215800905daeeb7a2f
replicas:
  0: localhost:13001
services:
  arbiters: ''
  bond: '100'
  feePerSeat: '1'
  paymentRetention: 400d
  requestIdSeconds: '86400'
  responseSeconds: '3600'
  supplyCap: '1000000000000'
genesis:
  nonce: 7c5c154ebdd96a74d59fce433cbca1ee7a43aae3ce2306d36880d104de203e9d
  authority: ad3ff32d20fdba98d087eac4109b5c87963c33031b204678cef44b876e605335
  keys:
    0: c0409c6f7b4e9c9ca9fbd9e113bd544216ccc151b1584beaf49b37040939d0bc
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
