// The supervisor of one cluster: `node dist/supervisor.cjs ORDER` (JSON, see supervisor/main.ts). Started by commands,
// detached.
import {runSupervisor, type SupervisorOrder} from '../supervisor/main.ts'
import {optimiseLater} from './shared/optimise-later.ts'

optimiseLater({forMs: 10_000})
void runSupervisor(JSON.parse(process.argv[2] ?? '') as SupervisorOrder)
