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
      # This is pinned on purpose: docs/internals/decisions/0002-dependencies.md
      - dependency-name: net.jqwik:*

  - package-ecosystem: npm
    directories: [/bft-core/http/typescript, /docs/examples/receipts]
    schedule:
      interval: monthly

  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
