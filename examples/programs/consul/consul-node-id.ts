// Consul is killed just after it has created `node-id`. The file is empty, and the agent no longer starts.
// node examples/programs/run.mjs consul-node-id
import {lab} from 'chronik/lab'

export default lab(
  {
    name: 'consul-node-id',
    proves: 'An agent starts after a kill in its first start.',
    cluster: {nodes: 1},
    damages: true,
    skipsIdleTime: true,
  },
  ({crashStates, step}) =>
    step('kill after node-id is created', () =>
      crashStates.check({
        script: 'main',
        call: 'create',
        file: 'node-id',
        during: 'first start',
        fault: 'kill',
        finding: {harm: 'exit', occurrence: 0},
      }),
    ),
)
