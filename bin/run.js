#!/usr/bin/env node
// `chronik`. Answers --version by itself, and loads a program of dist/ for everything else. This file is CommonJS
// (bin/package.json), so that --version does not start the loader of ES modules.
const {existsSync} = require('node:fs')
const {join} = require('node:path')

const [major, minor] = process.versions.node.split('.').map(Number)
const [first] = process.argv.slice(2)

if (major < 20 || (major === 20 && minor < 19) || major === 21 || (major === 22 && minor < 3)) {
  process.stderr.write(
    `chronik needs Node.js 20.19+, 22.3+ or a later major version; this is ${process.versions.node}.\n`,
  )
  process.exitCode = 4
} else if (process.platform === 'win32') {
  process.stderr.write('chronik runs on Linux and macOS; on Windows use WSL 2.\n')
  process.exitCode = 4
} else if (process.argv.length === 3 && (first === '--version' || first === '-V' || first === 'version')) {
  const {version} = require('../package.json')
  process.stdout.write(`chronik ${version}\n`)
} else if (existsSync(join(__dirname, '../dist/cli.mjs'))) {
  void import('../dist/cli.mjs')
} else {
  process.stderr.write('This checkout is not built yet. Try: npm run build (after npm ci), or npm start\n')
  process.exitCode = 4
}
