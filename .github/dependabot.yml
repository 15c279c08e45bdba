version: 2
updates:
  - package-ecosystem: maven
    directories: [/, /docs/examples/*]
    schedule:
      interval: monthly
    groups:
      compatible:
        update-types: [minor, patch]
    ignore:
      # Releases set these versions.
      - dependency-name: org.kingcobra:*
      # These are pinned on purpose: docs/internals/decisions/0002-dependencies.md
      - dependency-name: net.jqwik:*
      - dependency-name: com.google.protobuf:*
        update-types: [version-update:semver-major]
      # Their newer versions require Java 21 or Maven 3.9.
      - dependency-name: io.github.ascopes:protobuf-maven-plugin
      - dependency-name: com.google.errorprone:error_prone_core
      - dependency-name: com.puppycrawl.tools:checkstyle
        update-types: [version-update:semver-major]

  - package-ecosystem: npm
    directory: /bft-core/http/typescript
    schedule:
      interval: monthly

  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
