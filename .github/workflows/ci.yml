# Runs .ci/run on GitHub Actions. After a change, check this file with: ./carrel test --long workflow
name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 75
    # The tests install packages of Debian 12, and create namespaces, mounts and containers as root.
    container:
      image: debian:12
      options: --privileged --init --shm-size=2g
      # The tests start Docker, which cannot keep its layers on the container's overlay file system.
      volumes: [/tmp, /var/tmp]
    env:
      LANG: C.UTF-8
      DEBIAN_FRONTEND: noninteractive
    steps:
      - name: Install Git and Maven
        run: |
          apt-get update
          apt-get install -y --no-install-recommends ca-certificates git maven tzdata
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # Earlier releases are built from the history.
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - uses: actions/cache@v5
        with:
          path: /root/.m2/repository
          key: maven-${{ hashFiles('pom.xml', 'src/build/check/pom.xml') }}
          restore-keys: maven-
      - run: .ci/run
      - name: Keep the logs
        if: failure()
        uses: actions/upload-artifact@v6
        with:
          name: test-logs
          path: |
            target/test-results
