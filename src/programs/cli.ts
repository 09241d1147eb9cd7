// `chronik`: finds the command that is meant, and runs it. Only one command's module is ever loaded.
import {runCommandLine} from './shared/command-line.ts'

// `verify` waits for its suite host, and then reads the evidence once to make the report: optimising that code takes
// longer than running it. A changed flag of V8 makes modules load slowly, so this waits until they are loaded.
if (process.argv[2] === 'verify')
  setTimeout(
    async () => (await import('../base/tuning/optimise-later.ts')).optimiseLater({forMs: 60_000}),
    1_000,
  ).unref()

await runCommandLine()
