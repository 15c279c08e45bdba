# The documentation site. docs/site/build builds it together with the Javadoc, and "mkdocs serve" previews the pages.
# The navigation is generated from docs/README.md and docs/internals/README.md, by docs/site/hooks.py.
site_name: KingCobra
site_description: Byzantine fault tolerant state machine replication for Java
site_dir: target/site
use_directory_urls: false
copyright: KingCobra is licensed under the Apache License 2.0.
hooks: [docs/site/hooks.py]
watch: [README.md, docs]
extra_css: [site/style.css]
extra_javascript: [site/search.js]

theme:
  name: material
  font: false # A web font would load from another host.
  icon:
    logo: material/snake
  features: [navigation.tabs, navigation.sections, navigation.footer, content.code.copy, search.highlight]
  palette:
    - media: "(prefers-color-scheme: light)"
      scheme: default
      primary: indigo
      toggle: {icon: material/weather-night, name: Switch to dark mode}
    - media: "(prefers-color-scheme: dark)"
      scheme: slate
      primary: indigo
      toggle: {icon: material/weather-sunny, name: Switch to light mode}

plugins:
  - search:
      separator: '[\s\-,:!=\[\]()"`/@]+|\.(?!\d)'

markdown_extensions:
  - tables
  - toc:
      permalink: true
      # These anchors equal those of GitHub.
      slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}}
  - pymdownx.highlight
  - pymdownx.superfences:
      custom_fences:
        - name: mermaid
          class: diagram
          format: !!python/name:pymdownx.superfences.fence_div_format
