import {describeRemedies} from './carry-out.ts'
import {deployKafka, KAFKA_SCENARIOS} from './kafka.ts'

describeRemedies({broker: 'Kafka', scenarios: KAFKA_SCENARIOS, deploy: deployKafka, cases: {1: 60}})
