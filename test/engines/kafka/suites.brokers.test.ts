// A short run of Apache Kafka. test/engines/kafka/suites.kafka.long.test.ts has more.

import {beforeAll, describe} from 'vitest'
import {requireKafka} from '../../helpers/installed-kafka.ts'
import {ENGINES, testCommands} from '../every-engine.ts'

beforeAll(requireKafka)

describe('the commands on Kafka', () => {
  testCommands(ENGINES.kafka)
})
