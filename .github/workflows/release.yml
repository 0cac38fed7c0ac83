# Makes the draft of a release from a tag. docs/development/releasing.md has the steps before and after it.
name: release

on:
  push:
    tags: ["v*"]

permissions:
  contents: write

jobs:
  draft:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v5
        with: {persist-credentials: false}
      - uses: actions/setup-java@v5
        with: {distribution: temurin, java-version: "25"}
      - name: The tag names the version of the build
        run: grep -qxF "  <version>${GITHUB_REF_NAME#v}</version>" pom.xml
      - uses: actions/setup-node@v5
        with: {node-version: "26", package-manager-cache: false}
      - run: .ci/run
      # The tests leave files in the modules' folders, and a release is built from the sources alone.
      - run: git clean -dxfq
      - run: scripts/package
      - name: Draft the release
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          awk '/^## / { releases++; next } releases == 1' CHANGELOG.md >target/notes.md
          gh release create "$GITHUB_REF_NAME" --draft --verify-tag --title "Foreshard ${GITHUB_REF_NAME#v}" --notes-file target/notes.md \
            target/dist/*.tar.gz* target/dist/sandbox/*.tar.gz*
