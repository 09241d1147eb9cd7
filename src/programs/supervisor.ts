// The supervisor of one cluster: `node dist/supervisor.mjs ORDER` (JSON, see supervisor/main.ts). Started by commands,
// detached.
import {runSupervisor, type SupervisorOrder} from '../supervisor/main.ts'
import {optimiseLater} from './shared/optimise-later.ts'

optimiseLater()
void runSupervisor(JSON.parse(process.argv[2] ?? '') as SupervisorOrder)
