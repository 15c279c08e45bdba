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
    timeout-minutes: 250
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # .ci/nightly builds the released commits
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: |
            17
            25
      # The files of release 1 were written on Java 17, and that release replays them only there.
      - run: echo "OTHER_JAVA_HOME=$JAVA_HOME_17_X64" >>"$GITHUB_ENV"
      # HostsIT and DeployedIT make namespaces and cgroups.
      - run: sudo env "PATH=$PATH" "JAVA_HOME=$JAVA_HOME" KINGCOBRA_PRIVILEGED=true .ci/nightly
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: test-reports
          path: |
            target/nightly/
            cli/launcher/target/fuzz/
            **/surefire-reports/
            **/failsafe-reports/
