name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: '23 2 * * *'
  workflow_dispatch:
    inputs:
      first-seed:
        description: The first seed of the searches, to repeat an earlier run
        default: random

permissions:
  contents: read

# A newer push cancels the run of a pull request, but never a run on main.
concurrency:
  group: ${{ github.workflow }}-${{ github.event_name }}-${{ github.event.pull_request.number || github.run_id }}
  cancel-in-progress: true

jobs:
  verify:
    name: Verify
    if: github.event_name != 'schedule'
    runs-on: ubuntu-latest
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: '25'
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
        uses: actions/upload-artifact@v7
        with:
          name: reports
          path: '**/target/surefire-reports'

  search:
    name: ${{ matrix.name }}
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-latest
    timeout-minutes: 180
    strategy:
      fail-fast: false
      matrix:
        include:
          - name: Long search
            reports: reports-long-search
            arguments: ''
          # Rare races of the cluster manager need more seeds than fit into the long search.
          - name: Cluster manager search
            reports: reports-cluster-manager-search
            arguments: -Dtest=FleetTrial -Drafty.seeds=200
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: '25'
          cache: maven
      # Maven could draw the seed too, but a job that hangs would then not name it.
      - name: Search with new seeds
        env:
          FIRST_SEED: ${{ inputs.first-seed || 'random' }}
        run: |
          if [ "$FIRST_SEED" = random ]; then FIRST_SEED=$(shuf -i 2000000-99999999 -n 1); fi
          command=(./mvnw -B -Psearch -f rafty-vertx test "-Drafty.search.from=$FIRST_SEED" ${{ matrix.arguments }})
          echo "Repeat this search with: ${command[*]}" | tee -a "$GITHUB_STEP_SUMMARY"
          "${command[@]}"
      - name: Keep the test reports, which name the failing seeds
        if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: ${{ matrix.reports }}
          path: '**/target/surefire-reports'
