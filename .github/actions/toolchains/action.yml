name: Toolchains
description: Installs Node.js and the languages that the tests use. The runner already has Maven, Rust and a C compiler.
inputs:
  node-version:
    description: The version of Node.js.
    required: true
runs:
  using: composite
  steps:
    - uses: actions/setup-node@v7
      with:
        node-version: ${{ inputs.node-version }}
        cache: npm
    - uses: actions/setup-java@v6
      with:
        distribution: temurin
        java-version: 17
    - uses: actions/setup-go@v7
      with:
        go-version: '1.26'
        cache: false
    - uses: actions/setup-python@v7
      with:
        python-version: '3.11'
