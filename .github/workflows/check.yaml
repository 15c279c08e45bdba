name: check

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: check-${{ github.ref }}
  cancel-in-progress: true

jobs:
  check:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # .ci/run builds the released commits
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: |
            17
            25
          cache: maven
      # The files of release 1 were written on Java 17, and that release replays them only there.
      - run: echo "OTHER_JAVA_HOME=$JAVA_HOME_17_X64" >>"$GITHUB_ENV"
      - run: .ci/run
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: test-reports
          path: |
            target/static-checks.log
            **/surefire-reports/
            **/failsafe-reports/
