name: Long tier
on:
  schedule:
    - cron: '23 1 * * *'
  workflow_dispatch:
permissions:
  contents: read
jobs:
  list:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      parts: ${{ steps.list.outputs.parts }}
    steps:
      - uses: actions/checkout@v7
      - id: list
        run: |
          parts=$(node scripts/test-long.mjs --list --json)
          echo "parts=$parts" >> "$GITHUB_OUTPUT"
  part:
    name: ${{ matrix.part }}
    needs: list
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.list.outputs.parts) }}
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/toolchains
        with:
          node-version: 20
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      # Some tests mount file systems or limit control groups, and a part that skips a test fails. So both steps run as root.
      - run: sudo --preserve-env env "PATH=$PATH" "HOME=$HOME" .ci/prepare-long
      - run: sudo --preserve-env env "PATH=$PATH" "HOME=$HOME" node scripts/test-long.mjs --part "$PART" --all-cases
        env:
          PART: ${{ matrix.part }}
