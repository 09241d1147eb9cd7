// The power fails while bbolt writes the first pages of the database of etcd. The member cannot start again.
// chronik verify examples/findings/etcd-torn-database.ts -e etcd@3.7.5
import {lab} from 'chronik/lab'

export default lab(
  {
    name: 'etcd-torn-database',
    proves: 'A member starts after a power loss in its first start.',
    cluster: {nodes: 1},
    damages: true,
    skipsIdleTime: true,
  },
  ({crashStates, step}) =>
    step('power loss while the database is created', () =>
      crashStates.check({
        script: 'main',
        call: 'write',
        file: 'member/snap/db',
        during: 'first start',
        fault: 'power-loss',
        finding: {harm: 'exit', occurrence: 0, variant: 'prefix'},
      }),
    ),
)
