// The supervisor of one cluster: `node dist/supervisor.cjs ORDER` (JSON, see supervisor/main.ts). Started by commands,
// detached.

import '../base/tuning/young-generation.ts'
import {printUncaughtErrors} from '../base/source-lines.ts'
import {optimiseLater} from '../base/tuning/optimise-later.ts'
import {runSupervisor, type SupervisorOrder} from '../supervisor/main.ts'

optimiseLater({forMs: 10_000})
printUncaughtErrors()
void runSupervisor(JSON.parse(process.argv[2] ?? '') as SupervisorOrder)
