name: chronik
on: [push, pull_request]
permissions:
  contents: read
jobs:
  verify:
    runs-on: ubuntu-latest
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 22
      - run: npm ci
      - run: npx --no-install chronik verify recovery --out chronik-report
      - if: ${{ !cancelled() && hashFiles('chronik-report/report.md') != '' }}
        run: cat chronik-report/report.md >> "$GITHUB_STEP_SUMMARY"
      - if: ${{ !cancelled() }}
        uses: actions/upload-artifact@v7
        with:
          name: chronik-report
          path: chronik-report
          include-hidden-files: true
