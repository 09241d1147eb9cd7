// A single etcd member is killed in its first start, when its WAL exists but names no voter. It never serves again.
// chronik verify examples/findings/etcd-empty-wal.ts -e etcd@3.7.5
import {lab} from 'chronik/lab'

export default lab(
  {
    name: 'etcd-empty-wal',
    proves: 'A member serves after a kill in its first start.',
    cluster: {nodes: 1},
    damages: true,
    skipsIdleTime: true,
  },
  ({crashStates, step}) =>
    step('kill after the WAL is created', () =>
      crashStates.check({
        script: 'main',
        call: 'rename',
        file: 'member/wal',
        during: 'first start',
        fault: 'kill',
        finding: {harm: 'unavailable'},
      }),
    ),
)
