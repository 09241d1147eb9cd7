import {sized} from '../../helpers/sized.ts'
import {describeRemedies} from './carry-out.ts'
import {deployRabbitMq, RABBITMQ_SCENARIOS} from './rabbitmq.ts'

describeRemedies({
  broker: 'RabbitMQ',
  scenarios: RABBITMQ_SCENARIOS,
  deploy: deployRabbitMq,
  cases: {1: sized({long: 12, large: 60})},
})
