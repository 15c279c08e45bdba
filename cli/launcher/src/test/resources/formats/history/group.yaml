# A KingCobra group (docs/reference/configuration.md). This file holds no secret.
# The group id covers 'genesis' and 'rules', so they cannot be edited.
group: c0d2eda5683e4eff30bbf4884b781154892ad460c672838b683c10f1a73d2975
replicas:
  0: localhost:16501
services:
  arbiters: ''
  bond: '100'
  feePerSeat: '1'
  requestIdSeconds: '86400'
  responseSeconds: '3600'
  supplyCap: '1000000000000'
genesis:
  nonce: 0108c2c41b584d89b011fa1db103c6277a43aae3ce2306d36880d104de203e9d
  authority: 6598556e7d99d346e24a9fd601177480d7fe3996f50d3598564030a4e52b0bae
  keys:
    0: cc6e11040cc2fb6237b05f04b239992ccb570313c5af168b7c6539c94b03e641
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
