import {describeRemedies} from './carry-out.ts'
import {deployNats, NATS_SCENARIOS} from './nats.ts'

describeRemedies({broker: 'NATS', scenarios: NATS_SCENARIOS, deploy: deployNats, cases: {1: 60, 3: 25}})
