name: coverage

on:
  schedule:
    - cron: '43 4 * * 1'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  coverage:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # some tests run the last release
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: |
            17
            25
          cache: maven
      # The files of release 1 were written on Java 17, and that release replays them only there.
      - run: echo "OTHER_JAVA_HOME=$JAVA_HOME_17_X64" >>"$GITHUB_ENV"
      - run: .ci/install && .ci/build-releases && .ci/coverage
      - run: cat target/coverage/packages.md >> "$GITHUB_STEP_SUMMARY"
      - uses: actions/upload-artifact@v7
        with:
          name: coverage
          path: target/coverage/html/
