name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: '23 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

# A newer push cancels the run of a pull request, but never a run on main.
concurrency:
  group: ${{ github.workflow }}-${{ github.event_name }}-${{ github.event.pull_request.number || github.run_id }}
  cancel-in-progress: true

jobs:
  verify:
    name: Verify on Java ${{ matrix.java }}
    if: github.event_name != 'schedule'
    runs-on: ubuntu-latest
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        java: ['17', '25']
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: ${{ matrix.java }}
          cache: maven
      # .ci/run installs promtool only as root, and would otherwise skip the checks of the alert rules.
      - name: Install promtool
        run: |
          sudo apt-get update
          sudo apt-get install -y --no-install-recommends promtool ||
            sudo apt-get install -y --no-install-recommends prometheus
      - run: .ci/run
      - name: Keep the test reports
        if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: reports-java-${{ matrix.java }}
          path: '**/target/surefire-reports'

  search:
    name: Long search
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-latest
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: '17'
          cache: maven
      - run: ./mvnw -B -Psearch -f rafty-vertx test
      - name: Keep the test reports, which name the failing seeds
        if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: reports-long-search
          path: '**/target/surefire-reports'
