# Tests, and writes the packages of every platform. Started by hand, it then publishes them or makes a dry run.
# A pushed tag such as v4.1.0 only attaches them to a draft of a release. See src/build/README.md.
name: release
on:
  workflow_dispatch:
    inputs:
      publish:
        description: Publish. Without this it is a dry run.
        type: boolean
        default: false
      targets:
        description: Some of pypi npm go github maven. Empty means all.
        type: string
        default: ''
  push:
    tags: ['v*']
permissions:
  contents: read
concurrency: release
defaults:
  run:
    shell: bash
jobs:
  test:
    uses: ./.github/workflows/test.yaml
  package:
    strategy:
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm, macos-15, macos-15-intel, windows-2025]
        include:
          - runner: ubuntu-24.04
            portable: tarball wheel jar embedded-kafka-jar
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      # The packages for this platform carry this Node.
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
      - name: The tag names the version
        if: github.ref_type == 'tag'
        run: test "$GITHUB_REF_NAME" = "v$(node -p 'require("./package.json").version')"
      - run: npm ci
      - run: npm run package -- platform-wheel platform-jar archive ${{ matrix.portable }}
      - if: runner.os != 'Windows'
        run: npm test -- project/installed-with-node
      - if: runner.os == 'Windows'
        shell: pwsh
        run: |
          Expand-Archive (Get-Item dist/packages/*.zip) $env:RUNNER_TEMP/archive
          & (Get-Item $env:RUNNER_TEMP/archive/*/bin/conclave.cmd) up --check
      - uses: actions/upload-artifact@v7
        with:
          name: ${{ matrix.runner }}
          path: dist/packages
  publish:
    if: github.event_name == 'workflow_dispatch'
    needs: [test, package]
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
      - uses: actions/download-artifact@v8
        with:
          merge-multiple: true
          path: ${{ runner.temp }}/platforms
      - run: pipx install twine==7.0.0
      - run: npm ci
      - name: Publish, or list what would be published
        run: |
          gh auth setup-git
          git config --global url.https://github.com/.insteadOf git@github.com:
          read -ra targets <<< "$TARGETS"
          npm run release -- "$MODE" --platforms "$RUNNER_TEMP/platforms" "${targets[@]}"
        env:
          MODE: ${{ inputs.publish && '--publish' || '--dry-run' }}
          TARGETS: ${{ inputs.targets }}
          GH_TOKEN: ${{ github.token }}
          NPM_TOKEN: ${{ secrets.NPM_TOKEN }}
          PYPI_TOKEN: ${{ secrets.PYPI_TOKEN }}
          CENTRAL_URL: ${{ secrets.CENTRAL_URL }}
          CENTRAL_USERNAME: ${{ secrets.CENTRAL_USERNAME }}
          CENTRAL_PASSWORD: ${{ secrets.CENTRAL_PASSWORD }}
          GPG_PRIVATE_KEY: ${{ secrets.GPG_PRIVATE_KEY }}
          GPG_PASSPHRASE: ${{ secrets.GPG_PASSPHRASE }}
  draft:
    if: github.event_name == 'push'
    needs: [test, package]
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          merge-multiple: true
      - run: sha256sum conclave* > SHA256SUMS
      # `npm run release` makes the tag together with its release.
      - run: >-
          gh release view "$GITHUB_REF_NAME" ||
          gh release create "$GITHUB_REF_NAME" --draft --verify-tag --notes 'See CHANGELOG.md.' conclave* SHA256SUMS
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
