// The short runs in the folders of Kafka, etcd and NATS have the commands on those engines.
import {describe, it} from 'vitest'
import {sampled} from '../helpers/sized.ts'
import {ENGINES, expectFullRecovery, testCommands} from './every-engine.ts'

describe.each(sampled(['embedded', 'file'] as const))('the commands on the engine %s', name => {
  testCommands(ENGINES[name])
})

// The end-to-end tests run this suite on the embedded broker, and kafka/suites.kafka.long.test.ts on Kafka.
it.for(sampled(['nats', 'file', 'etcd'] as const))('verify recovery passes in full on %s', {timeout: 900_000}, name =>
  expectFullRecovery(ENGINES[name]),
)
