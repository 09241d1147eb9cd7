// PostgreSQL is killed just after it has created `postmaster.pid`. It refuses to start until the empty file is removed.
// node examples/programs/run.mjs postgresql-lock-file
import {lab} from 'chronik/lab'

export default lab(
  {name: 'postgresql-lock-file', proves: 'The server starts after a kill.', cluster: {nodes: 1}, damages: true},
  ({crashStates, step}) =>
    step('kill after the lock file is created', () =>
      crashStates.check({
        script: 'main',
        call: 'create',
        file: 'postmaster.pid',
        during: 'first start',
        fault: 'kill',
        finding: {harm: 'exit', occurrence: 0},
      }),
    ),
)
