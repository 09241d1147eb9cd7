// The supervisor of one cluster: `node dist/supervisor.cjs REQUEST` (JSON, see main.ts). Commands start it
// detached. The request's engine options arrive on standard input.

import '../../base/tuning/young-generation.ts'
import {text} from 'node:stream/consumers'
import {printUncaughtErrors} from '../../base/source-lines.ts'
import {optimiseLater} from '../../base/tuning/optimise-later.ts'
import {runSupervisor, type SupervisorOptions} from './main.ts'

optimiseLater({forMs: 10_000})
printUncaughtErrors()
const request = JSON.parse(process.argv[2] ?? '') as SupervisorOptions
// The pipe is non-blocking, so a synchronous read fails if the command has not written yet.
void text(process.stdin).then(options =>
  runSupervisor({...request, request: {...request.request, ...JSON.parse(options)}}),
)
