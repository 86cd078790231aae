# Tests every push on Linux, macOS and Windows. A release calls this workflow, and needs it to pass.
name: test
on:
  push:
    branches: ['**']
  pull_request:
  workflow_call:
permissions:
  contents: read
defaults:
  run:
    shell: bash
jobs:
  portable:
    strategy:
      fail-fast: false
      matrix:
        runner: [ubuntu-24.04, macos-15, windows-2025]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 40
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - uses: actions/setup-python@v7
        with:
          python-version: '3.15'
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
      - uses: actions/setup-go@v7
        with:
          go-version: '1.27'
          cache: false
      - run: npm ci
      - run: npm run build
      - run: npm start -- --check
      - run: npm start -- --check --data "$RUNNER_TEMP/data"
      # The runner of `npm test` needs process groups, which Windows lacks. These tests start no other program.
      - name: The portable tests
        run: >-
          node test/support/runner/launch.ts
          test/consensus/raft/paper/*.test.ts
          test/metadata/partitions/*.test.ts
          test/kafka/broker/apis/*.test.ts
          test/cluster/kafka/brokers/broker-groups.test.ts
          test/cluster/kafka/helpers/topic.test.ts
      - run: npm run package -- tarball wheel jar
      - name: The launcher for Python
        working-directory: test/recipes/pytest
        run: |
          python -m venv "$RUNNER_TEMP/venv"
          python=$(find "$RUNNER_TEMP/venv" -maxdepth 2 \( -name python -o -name python.exe \))
          "$python" -m pip install -r requirements.txt ../../../dist/packages/*.whl
          "$python" -m pytest
      - name: The launcher for the JVM
        run: |
          mvn --batch-mode org.apache.maven.plugins:maven-install-plugin:3.2.0:install-file -Dfile="$(ls dist/packages/*.jar)"
          mvn --batch-mode --file test/recipes/junit/pom.xml test
          mvn --batch-mode --file test/recipes/java/pom.xml test
      - name: The launcher for Go
        run: |
          npm install --global ./dist/packages/*.tgz
          go -C test/recipes/go test ./...
  ci:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    container:
      # The tests need Debian's packages. Those of the manual create network namespaces.
      image: node:26-bookworm
      options: --init --privileged
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
          fetch-depth: 0
      - uses: actions/setup-go@v7
        with:
          go-version: '1.27'
          cache: false
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/setup-python@v7
        with:
          python-version: '3.15'
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
      - uses: stCarolas/setup-maven@v5
        with:
          maven-version: 3.10.3
      - run: .ci/run
  image:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: npm ci && npm run package -- tarball containerfile
      - run: docker build --tag localhost/conclave --file dist/packages/Containerfile dist/packages
      - name: Any user can write the volume
        run: docker run --user 4321 localhost/conclave up --check --data /data
