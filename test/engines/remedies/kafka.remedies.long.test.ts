import {sized} from '../../helpers/sized.ts'
import {describeRemedies} from './carry-out.ts'
import {deployKafka, KAFKA_SCENARIOS} from './kafka.ts'

describeRemedies({
  broker: 'Kafka',
  scenarios: KAFKA_SCENARIOS,
  deploy: deployKafka,
  cases: {1: sized({long: 15, large: 60})},
})
