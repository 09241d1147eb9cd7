// A new node of go-dqlite writes `info.yaml` before `cluster.yaml`. After a kill between them, it refuses every start.
// node examples/programs/run.mjs dqlite-first-start
import {lab} from 'chronik/lab'

export default lab(
  {
    name: 'dqlite-first-start',
    proves: 'A node starts after a kill in its first start.',
    cluster: {nodes: 1},
    damages: true,
    skipsIdleTime: true,
  },
  ({crashStates, step}) =>
    step('kill after info.yaml is written', () =>
      crashStates.check({
        script: 'main',
        call: 'rename',
        file: '*.*.*.*:*/info.yaml',
        during: 'first start',
        fault: 'kill',
        finding: {harm: 'exit'},
      }),
    ),
)
