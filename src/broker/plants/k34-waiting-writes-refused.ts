import {KafkaError} from '../../protocol/kafka/errors.ts'
import type {Plant} from './plant.ts'

/** The next leader may still commit these writes. */
export const k34: Plant = {
  id: 'K34',
  name: 'waiting-writes-refused',
  change: 'pending writes fail with a definite error when their leader steps down',
  caughtBy: 'no-aborted-read',
  scenarios: ['elections', 'leader-churn'],
  parts: {partition: {deposed: () => KafkaError.INVALID_RECORD}},
}
