// A single etcd member acknowledges a write before it is in the WAL. A kill in between loses the write.
// chronik verify examples/findings/etcd-early-response.ts -e etcd@3.5.4
import {lab} from 'chronik/lab'

export default lab(
  {
    name: 'etcd-early-response',
    proves: 'An acknowledged write survives a kill.',
    cluster: {nodes: 1},
    damages: true,
    skipsIdleTime: true,
  },
  ({crashStates, step}) =>
    step('kill around a write to the WAL', () =>
      crashStates.check({
        script: 'main',
        call: 'write',
        file: 'member/wal/*.wal',
        during: 'writes',
        fault: 'kill',
      }),
    ),
)
