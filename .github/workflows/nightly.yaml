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
      - if: matrix.module != 'bench' && matrix.module != 'cli/server'
        run: .ci/nightly ${{ matrix.module }}
      # HostsIT and DeployedIT make namespaces and cgroups.
      - if: matrix.module == 'bench' || matrix.module == 'cli/server'
        run: sudo env "PATH=$PATH" "JAVA_HOME=$JAVA_HOME" KINGCOBRA_PRIVILEGED=true .ci/nightly ${{ matrix.module }}
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: test-reports-${{ strategy.job-index }}
          path: |
            **/surefire-reports/
            **/failsafe-reports/
