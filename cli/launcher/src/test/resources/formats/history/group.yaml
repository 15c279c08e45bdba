# A KingCobra group (docs/reference/configuration.md). This file holds no secret.
# The group id covers 'genesis' and 'rules', so they cannot be edited.
group: 5fc5e06c09551554ee9988148b8b503e452763315dd1a6c658380c42af44c069
replicas:
  0: localhost:25001
services:
  arbiters: ''
  bond: '100'
  feePerSeat: '1'
  requestIdSeconds: '86400'
  responseSeconds: '3600'
  supplyCap: '1000000000000'
genesis:
  nonce: 413f3e32858e1a1a22a6a7fe301c7cff7a43aae3ce2306d36880d104de203e9d
  authority: c85aa8ad1d1177ed9f05d8709b1dc7812c3aff7812b66835a16d3ec932304f18
  keys:
    0: 3f14d5c61d2e6d808a8e653d38257d77fd650956f994af70e4311cee11a738dc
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
