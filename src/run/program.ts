// Runs one lab in its own process. The request is the first line of standard input, and messages go to fd 3.
import {createInterface} from 'node:readline'
import {noVerdict} from '../base/no-verdict.ts'
import {printError, printUncaughtErrors} from '../base/source-lines.ts'
import {optimiseLater} from '../base/tuning/optimise-later.ts'
import type {HostedRun} from './resolved-run.ts'
import {runSuite} from './suite-host.ts'

optimiseLater({forMs: 20_000})
printUncaughtErrors()

const stop = new AbortController()
let running = false
const lines = createInterface({input: process.stdin})

// Ctrl-C reaches the whole foreground group. The parent handles it, and notifies this process on standard input.
for (const signal of ['SIGINT', 'SIGHUP'] as const) process.on(signal, () => undefined)
process.on('SIGTERM', () => stop.abort())
noVerdict.addEventListener('abort', () => stop.abort())

lines.on('line', line => {
  if (line === 'interrupt') stop.abort()
  else if (!running && line !== '') {
    running = true
    runSuite(JSON.parse(line) as HostedRun, stop.signal).then(
      () => process.exit(0),
      error => {
        printError(error)
        process.exit(70)
      },
    )
  }
})
// The parent has exited, so no verdict is needed.
lines.on('close', () => {
  stop.abort()
  if (!running) process.exit(0)
})
process.on('unhandledRejection', error => {
  // The lab did not await a promise. Log the error and continue.
  printError(error)
})
