import {oldEtcd} from '../../../scripts/toolchains.ts'
import {testRelease} from '../test-release.ts'

testRelease('etcd 3.4', {
  install: async () => `--engine etcd --binary ${await oldEtcd()}`,
  searchFor: '120s',
  bugs: [
    {
      name: 'etcd 13676: a start does not load the leases with negative ids',
      explains: ({restart}) => restart?.differences.some(({path}) => path.startsWith('leases/-')) === true,
    },
  ],
})
