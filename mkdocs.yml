# Builds the manual as a site with search: "mkdocs build" writes it to target/site, and "mkdocs serve" shows it.
# It needs Debian's packages mkdocs and mkdocs-material. Each page takes its title from its first heading.
site_name: Foreshard
site_dir: target/site
strict: true
use_directory_urls: false

theme:
  name: material
  font: false # Otherwise each visitor would load fonts from Google.
  features: [navigation.tabs, navigation.top, search.highlight]

plugins: [search]
hooks: [dev/site/hooks.py]

markdown_extensions:
  - toc:
      permalink: true
      # These are GitHub's anchors, which the links of the pages use.
      slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}}
  - pymdownx.highlight
  - pymdownx.superfences:
      # The theme draws these diagrams in the browser, with Mermaid from unpkg.com.
      custom_fences:
        - name: mermaid
          class: mermaid
          format: !!python/name:pymdownx.superfences.fence_code_format

nav:
  - Overview: README.md
  - Start:
      - start/sandbox.md
      - start/tutorial.md
      - start/how-it-works.md
      - start/homes.md
      - start/analyze.md
      - start/whatif.md
  - Guides:
      - guides/redis-clients.md
      - guides/sessions.md
      - guides/logs.md
      - guides/shipping.md
      - guides/analyzer-alone.md
      - guides/json-topics.md
      - guides/tables.md
      - guides/table-regions.md
      - guides/table-sharing.md
      - guides/spring.md
      - guides/applications.md
      - guides/forwarding.md
      - guides/existing-applications.md
      - guides/table-jobs.md
      - guides/leaving.md
  - Operations:
      - operations/install.md
      - operations/flink.md
      - operations/kubernetes.md
      - operations/docker.md
      - operations/topology.md
      - operations/sizing.md
      - operations/works-with.md
      - operations/security.md
      - operations/questions.md
      - operations/console.md
      - operations/metrics.md
      - runbook.md
      - operations/operations.md
      - operations/policies.md
      - operations/threshold.md
      - operations/erasure.md
      - operations/backups.md
      - operations/recovery.md
      - operations/upgrade.md
      - operations/upgrade-notes.md
  - Design:
      - design/benchmarks.md
      - results/README.md
      - design/forecasting.md
      - design/migration-engine.md
      - design/placement.md
      - design/sidecar.md
      - design/migration-protocol.md
      - design/table-moves.md
      - design/forgetting.md
  - Reference:
      - reference/glossary.md
      - reference/commands.md
      - configuration.md
      - reference/logs.md
      - reference/whatif.md
      - reference/redis.md
      - reference/table-groups.md
      - reference/data-source.md
      - reference/spring.md
      - reference/forwarding.md
      - reference/answers.md
      - reference/http-api.md
      - reference/metrics.md
      - reference/moves.md
      - reference/topics.md
      - reference/records.md
      - reference/state-machine.md
      - reference/compatibility.md
  - Development:
      - development/ARCHITECTURE.md
      - development/testing.md
      - development/releasing.md
