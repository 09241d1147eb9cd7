// A power loss tears the last append to the log of tan, a log store of dragonboat. The next start panics on its
// checksum, although that entry was never acknowledged.
// node examples/programs/run.mjs dragonboat-torn-log
import {lab} from 'chronik/lab'

export default lab(
  {name: 'dragonboat-torn-log', proves: 'A replica starts after a power loss.', command: {adapter: './program'}},
  ({crashStates, step}) =>
    step('power loss during an append', () =>
      crashStates.check({
        script: 'main',
        call: 'write',
        file: 'tandb/node-*/*.log',
        during: 'writes',
        fault: 'power-loss',
        finding: {harm: 'exit', variant: 'torn-page'},
      }),
    ),
)
