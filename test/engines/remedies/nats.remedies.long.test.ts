import {sized} from '../../helpers/sized.ts'
import {describeRemedies} from './carry-out.ts'
import {deployNats, NATS_SCENARIOS} from './nats.ts'

describeRemedies({
  broker: 'NATS',
  scenarios: NATS_SCENARIOS,
  deploy: deployNats,
  cases: {1: sized({long: 20, large: 60}), 3: sized({long: 5, large: 25})},
})
