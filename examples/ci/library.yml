name: crash
on: [push, pull_request]
permissions:
  contents: read
jobs:
  crash:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: 22
      - run: npm ci
      # Replace these two steps with the build of your adapter.
      - uses: actions/setup-go@v6
        with:
          go-version-file: go.mod
      - run: go build -o adapter ./cmd/adapter
      # To accept findings, add --accepted chronik-accepted.json. An unfinished search exits 3.
      - run: npx --no-install chronik crash --adapter ./adapter --out chronik-report
      - if: ${{ !cancelled() && hashFiles('chronik-report/report.md') != '' }}
        run: cat chronik-report/report.md >> "$GITHUB_STEP_SUMMARY"
      # Unlike an artifact, an archive also keeps empty directories and the modes of files.
      - if: ${{ !cancelled() && hashFiles('chronik-report/report.json') != '' }}
        run: tar -czf chronik-report.tar.gz chronik-report
      - if: ${{ !cancelled() }}
        uses: actions/upload-artifact@v5
        with:
          name: chronik-report
          path: chronik-report.tar.gz
          include-hidden-files: true
