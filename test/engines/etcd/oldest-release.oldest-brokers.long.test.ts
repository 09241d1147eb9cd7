import {oldEtcd} from '../../../scripts/toolchains.ts'
import {crashBug, testRelease} from '../test-release.ts'

testRelease('etcd 3.4', {
  install: async () => `--engine etcd --binary ${await oldEtcd()}`,
  searchFor: '120s',
  bugs: [
    crashBug('etcd-snapshot-rename', 'directory-not-synced', /^member\/snap\/.*db$/),
    crashBug('etcd-empty-wal', 'not-atomic', /^member\/wal(\.tmp)?$/),
    crashBug('etcd-wal-nil', 'error-ignored', /^member$/),
    crashBug('etcd-torn-database', 'incomplete-write', /^member\/snap\/db$/),
    {
      name: 'etcd 18089: a watch from the revision of a compaction misses a deletion of that revision',
      explains: ({anomalies}) => anomalies?.some(({kind}) => kind === 'gap-at-compaction') === true,
    },
    {
      name: 'etcd 13676: a start does not load the leases with negative ids',
      explains: ({restart}) => restart?.differences.some(({path}) => path.startsWith('leases/-')) === true,
    },
  ],
})
