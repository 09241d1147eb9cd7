import {UsageError} from '../../../base/errors.ts'
import {nearest} from '../../../base/nearest.ts'
import {oneLine} from '../../../base/one-line.ts'
import {KafkaError} from '../../../protocol/kafka/errors.ts'

const ERROR_CODES: Readonly<Record<string, number>> = {
  ...KafkaError,
  INVALID_TOPIC_EXCEPTION: KafkaError.INVALID_TOPIC,
  NOT_LEADER_FOR_PARTITION: KafkaError.NOT_LEADER_OR_FOLLOWER,
}

/** Finds an error by its name, in any case, or by its code, which may be one that Kafka does not define. */
export function kafkaError(text: string): {name: string; code: number} {
  const names = Object.keys(ERROR_CODES)
  const code = /^(-1|\d{1,4})$/.test(text) ? Number(text) : undefined
  const name = names.find(one => one === text.toUpperCase() || ERROR_CODES[one] === code)
  if (name === 'NONE') throw new UsageError('NONE (0) is not an error.')
  if (name !== undefined) return {name, code: ERROR_CODES[name]}
  if (code !== undefined) return {name: `error ${code}`, code}
  const near = nearest(text.toUpperCase(), names)
  const hint = near ? `Did you mean ${near}?` : 'Use a name such as MESSAGE_TOO_LARGE, or a numeric code.'
  throw new UsageError(`Unknown Kafka error "${oneLine(text)}". ${hint}`)
}
