// The `chronik` command line. Only the module of the requested command is loaded.
import {runCommandLine} from './command-line.ts'

// `verify` waits for its suite host, then reads the evidence once for the report, so optimising that code costs more
// than it saves. Changing a V8 flag slows down module loading, so this waits until modules are loaded.
if (process.argv[2] === 'verify')
  setTimeout(
    async () => (await import('../base/tuning/optimise-later.ts')).optimiseLater({forMs: 60_000}),
    1_000,
  ).unref()

await runCommandLine()
