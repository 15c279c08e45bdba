name: nightly

on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  nightly:
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    strategy:
      fail-fast: false
      matrix:
        module:
          - bft-core
          - bft-core/bftsmart
          - bft-core/http
          - bft-core/spring-boot
          - brooks-iyengar
          - mac-state
          - mac-state/economy
          - arbiter-voting
          - simulator
          - cli/server
          - cli/tools
          - bench
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 17
          cache: maven
      - run: .ci/nightly ${{ matrix.module }}
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: test-reports-${{ strategy.job-index }}
          path: |
            **/surefire-reports/
            **/failsafe-reports/
