import {expect, it} from 'vitest'
import {dropoutsAmong} from '../../src/app/dropouts.ts'
import {Progress} from '../../src/app/progress.ts'
import {TrafficObserver} from '../../src/app/traffic-observer.ts'
import {plainCodecs} from '../../src/protocol/kafka/codecs.ts'
import {faultFree, judged, relayEvidence} from '../helpers/app.ts'

/** `1g:02` assigns partitions 0 and 2 to instance 1 in group g, and `1` restarts that instance. */
function dropoutsAfter(events: string): number[] {
  const seen = relayEvidence()
  const now = (): number => 0
  const witness = new TrafficObserver({
    progress: new Progress(seen, now),
    now,
    codecs: plainCodecs(),
    identify: () => [],
  })
  witness.nameTopic('t', 'orders')
  const listeners = new Map([1, 2].map(n => [n, witness.of(n)]))
  for (const [memberId, groupId, , ...partitions] of events.split(' ')) {
    const n = Number(memberId)
    const assignment = {topicPartitions: [{topicId: 't', partitions: partitions.map(Number)}]}
    if (!groupId) listeners.set(n, witness.of(n))
    else listeners.get(n)?.(68, {groupId, memberId, memberEpoch: 1} as never)?.({errorCode: 0, assignment} as never)
  }
  const running = new Map([...witness.clients].map(([n, {members}]) => [n, members.all]))
  return dropoutsAmong(running, seen).map(d => d.instance)
}

it.each([
  ['both work', '1g:01 2g:2', []],
  ['one has taken over', '1g:01 2g:2 2g:012', [1]],
  ['the other has rejoined', '1g:01 2g:2 2g:012 2g:0 1g:12', []],
  ['a rebalance is half done', '1g:01 2g:2 2g:0', []],
  ['one is a standby without partitions', '1g:01 2g:2 1g: 2g:012', []],
  ['one has not joined since its restart', '1g:01 2g:2 1 2g:012', [1]],
  ['each has its own group', '1g:012 2h:012', []],
  ['one is out of one of two groups', '1g:01 2g:2 1h:01 2h:2 1h:012', [2]],
])('instances that are out of their group when %s', (_, events, expected) => {
  expect(dropoutsAfter(events)).toEqual(expected)
})

it('an instance that stays out fails the step, although every input was processed', () => {
  const dropouts = {instances: [{instance: 2, group: 'g'}], waitedMs: 60_000}
  expect(judged(faultFree(), {dropouts}).resumes).toMatchObject({
    result: 'fail',
    lines: [{label: 'instance 2'}],
  })
})
