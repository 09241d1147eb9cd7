name: crash
on: [push, pull_request]
permissions:
  contents: read
jobs:
  crash:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 22
      # The archive that `npm pack` has made of chronik. The project needs no package.json.
      - run: npm install --global ./tools/chronik-*.tgz
      # Replace these two steps with the build of your adapter.
      - uses: actions/setup-go@v7
        with:
          go-version-file: go.mod
      - run: go build -o adapter ./cmd/adapter
      # The regression tests that `chronik finding save` has added. They use chronik-accepted.json if it exists.
      - if: ${{ hashFiles('crash-tests/*') != '' }}
        run: chronik verify crash-tests --out chronik-tests
      # An unfinished search exits 3.
      - run: |
          accepted=$(if [ -f chronik-accepted.json ]; then echo --accepted=chronik-accepted.json; fi)
          chronik crash --adapter ./adapter $accepted --out chronik-report
      - if: ${{ !cancelled() && hashFiles('chronik-*/report.md') != '' }}
        run: cat chronik-*/report.md >> "$GITHUB_STEP_SUMMARY"
      # Unlike an artifact, an archive also keeps empty directories and the modes of files.
      - if: ${{ !cancelled() && hashFiles('chronik-*/report.json') != '' }}
        run: tar -czf chronik-report.tar.gz chronik-*/
      - if: ${{ !cancelled() }}
        uses: actions/upload-artifact@v7
        with:
          name: chronik-report
          path: chronik-report.tar.gz
          include-hidden-files: true
