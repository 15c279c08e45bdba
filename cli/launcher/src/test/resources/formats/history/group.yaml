# A KingCobra group (docs/reference/configuration.md). This file holds no secret.
# The group id covers 'genesis' and 'rules', so they cannot be edited.
group: 98480f0efeb76c34d78e5c1abac3e44507e0db638c87e5cc36cdeedfdc6a93be
replicas:
  0: localhost:23001
services:
  arbiters: ''
  bond: '100'
  feePerSeat: '1'
  requestIdSeconds: '86400'
  responseSeconds: '3600'
  supplyCap: '1000000000000'
genesis:
  nonce: 2ee2bb231d9678c84a962051a514ab307a43aae3ce2306d36880d104de203e9d
  authority: 4ce0351fe556f705b0998d02af5fd447d8a483232515d72b4ff10f2d244c174d
  keys:
    0: 57d6aff68d5cdc886b90d735b9e7f2d9861f275958242cc81402d44c033fb434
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
