// etcd installs a received database with a rename that it does not fsync. If a power loss undoes the rename, the member
// lacks the writes of the snapshot.
// chronik verify examples/findings/etcd-snapshot-rename.ts -e etcd@3.7.5
import {lab} from 'chronik/lab'

export default lab(
  {
    name: 'etcd-snapshot-rename',
    proves: 'A member that has received a snapshot has its writes after a power loss.',
    cluster: {nodes: 3},
    damages: true,
    skipsIdleTime: true,
  },
  ({crashStates, step}) =>
    step('power loss after a snapshot is installed', () =>
      crashStates.check({
        script: 'snapshot',
        call: 'rename',
        file: 'member/snap/db',
        fault: 'power-loss',
        finding: {harm: 'loss', lost: 'rename member/snap/db', variant: 'site'},
      }),
    ),
)
