name: crash-points
on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:
permissions:
  contents: read
concurrency: crash-points
jobs:
  search:
    runs-on: ubuntu-latest
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4]
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 22
      - run: npm ci
      # The progress of the last night. The first night has none.
      - uses: actions/cache/restore@v6
        with:
          path: merged/runs/*/search-progress.json
          key: crash-points-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: crash-points-
      - run: >-
          npx --no-install chronik verify crash-points --for 20m
          --shard ${{ matrix.shard }}/${{ strategy.job-total }}
          --continue merged --or-start --out shards/${{ matrix.shard }}
      - if: ${{ !cancelled() }}
        uses: actions/upload-artifact@v7
        with:
          name: shard-${{ matrix.shard }}
          path: shards
          include-hidden-files: true
          overwrite: true
  merge:
    needs: search
    if: ${{ !cancelled() }}
    runs-on: ubuntu-latest
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 22
      - run: npm ci
      - uses: actions/download-artifact@v8
        with:
          pattern: shard-*
          path: shards
          merge-multiple: true
      # The merge exits 3 while required work is open.
      - run: npx --no-install chronik report merge shards/* --out merged
      - if: ${{ !cancelled() && hashFiles('merged/report.md') != '' }}
        run: cat merged/report.md >> "$GITHUB_STEP_SUMMARY"
      - if: ${{ !cancelled() && hashFiles('merged/runs/*/search-progress.json') != '' }}
        uses: actions/cache/save@v6
        with:
          path: merged/runs/*/search-progress.json
          key: crash-points-${{ github.run_id }}-${{ github.run_attempt }}
      - if: ${{ !cancelled() }}
        uses: actions/upload-artifact@v7
        with:
          name: crash-points-report
          path: merged
          include-hidden-files: true
          overwrite: true
