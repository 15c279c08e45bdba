# A KingCobra group (docs/network.md). This file holds no secret.
# The group id covers 'genesis' and 'rules', so they cannot be edited.
group: 7d6d4c06b7053f33e9f57d87143f9b2ecce73cb0a7097ecf031d5590e1796d01
replicas:
  0: localhost:14001
services:
  arbiters: ''
  bond: '100'
  feePerSeat: '1'
  requestIdSeconds: '86400'
  responseSeconds: '3600'
  supplyCap: '1000000000000'
genesis:
  nonce: e310084afcce54785df194243f576da27a43aae3ce2306d36880d104de203e9d
  authority: 1e3ba22e6c6c7e7ad260217e963c70dc39ba3c5bd48320cee357dad60469d7f9
  keys:
    0: c29022999575bc98d39c258766fa38f97ee7ad2b150419ee4b51a2ee699ee818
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
