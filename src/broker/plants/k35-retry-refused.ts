import {KafkaError} from '../../protocol/kafka/errors.ts'
import type {Plant} from './plant.ts'

/** The producer then treats a stored write as failed. */
export const k35: Plant = {
  id: 'K35',
  name: 'retry-refused',
  change: 'a batch that is retried after a late response is rejected as out of order',
  caughtBy: 'no-duplicate',
  scenarios: ['retries', 'network'],
  parts: {
    partition: {
      sequence: check =>
        check !== 'fresh' && 'baseOffset' in check ? {error: KafkaError.OUT_OF_ORDER_SEQUENCE_NUMBER} : check,
    },
  },
}
