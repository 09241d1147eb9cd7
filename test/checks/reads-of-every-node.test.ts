import {describe, expect, it} from 'vitest'
import type {EngineRules} from '../../src/base/contracts/engine.ts'
import type {About} from '../../src/checks/evidence.ts'
import {about as EMBEDDED} from './evidence.ts'
import {Incident, KAFKA} from './incident.ts'

const LEADER = {node: 1}
const FOLLOWER = {node: 2}

function engineWith(rules: Partial<EngineRules>, lacks: About['lacks'] = {'kafka-protocol': 'another one'}): About {
  const {metadataGroup, rules: ofKafka} = KAFKA.engine!
  return {...KAFKA, lacks, engine: {metadataGroup, rules: {...ofKafka, highWatermarkMayLag: false, ...rules}}}
}

const written = () => new Incident().send(10, 'a', 0)
const seen = () => written().read(50, ['a'])
const resultOf = (incident: Incident, about: About) => incident.final(100, ['a']).check('real-time-order', about).result

describe('an end of the log that is lower than an earlier one', () => {
  it.each([
    ['Apache Kafka', 'pass', KAFKA],
    ["another broker with Kafka's protocol", 'pass', engineWith({}, {})],
    ['the embedded broker', 'fail', EMBEDDED],
    ['a log that only its leader serves', 'fail', engineWith({})],
    ['a log whose former leaders may respond', 'pass', engineWith({highWatermarkMayLag: true})],
    ['a log with local reads', 'pass', engineWith({localReads: true})],
    ['a log with local, linearizable reads', 'fail', engineWith({localReads: true, linearizableReads: true})],
  ])('from a follower of %s: %s', (_, result, about) => {
    expect(resultOf(seen().read(51, [], FOLLOWER), about)).toBe(result)
  })

  it.each([
    ['that is undisturbed', 'fail', seen()],
    ['whose follower was cut off', 'fail', seen().fault(40, 'partition', [2])],
    ['that was cut off until 19 s earlier', 'pass', seen().fault(30, 'partition', [1], {forMs: 1_000})],
    ['that was cut off until 21 s earlier', 'fail', seen().fault(28, 'partition', [1], {forMs: 1_000})],
  ])("from Kafka's leader %s: %s", (_, result, incident) => {
    expect(resultOf(incident.read(51, [], LEADER), KAFKA)).toBe(result)
  })

  it('fails for an ordinary client, unless only a read of another node had seen more', () => {
    const about = engineWith({localReads: true})
    expect(resultOf(written().read(50, ['a'], FOLLOWER).read(51, []), about)).toBe('pass')
    expect(resultOf(seen().read(51, ['a'], FOLLOWER).read(52, []), about)).toBe('fail')
  })
})

it("a record above Kafka's high watermark is decided by the next response of the same node", () => {
  const above = () => written().read(50, ['a'], {highWatermark: 0, ...LEADER})
  expect(resultOf(above().read(51, [], FOLLOWER).read(52, ['a'], LEADER), KAFKA)).toBe('pass')
  expect(resultOf(above().read(51, [], LEADER), KAFKA)).toBe('fail')
})
