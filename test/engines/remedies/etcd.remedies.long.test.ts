import {sized} from '../../helpers/sized.ts'
import {describeRemedies} from './carry-out.ts'
import {deployEtcd, ETCD_SCENARIOS, OLD_ETCD_RELEASE, OLD_ETCD_SCENARIOS, YOUNG_ETCD_SCENARIOS} from './etcd.ts'

describeRemedies({
  broker: 'etcd',
  scenarios: ETCD_SCENARIOS,
  deploy: (dirs, work) => deployEtcd(dirs, work, 24),
  cases: {1: sized({long: 10, large: 40}), 3: sized({long: 4, large: 15})},
})

describeRemedies({
  broker: 'young etcd',
  scenarios: YOUNG_ETCD_SCENARIOS,
  deploy: (dirs, work) => deployEtcd(dirs, work, 10_000),
  cases: {1: sized({long: 6, large: 30})},
})

describeRemedies({
  broker: 'old etcd',
  scenarios: OLD_ETCD_SCENARIOS,
  deploy: (dirs, work) => deployEtcd(dirs, work, 24, OLD_ETCD_RELEASE),
  cases: {},
})
