import {expect, it} from 'vitest'
import {faultsBefore, permissionsAfter} from '../../../../../src/search/crash/subjects/cluster/crash-faults.ts'
import {withPowerLoss} from '../../../../../src/search/crash/trace/state-losses.ts'
import {endOf} from '../../../../../src/search/crash/trace/timeline.ts'
import {KAFKA} from '../../../../checks/incident.ts'
import {FakeRun} from '../../fake-program.ts'

const UNSYNCED = {setting: 'fsync', exceptTopics: []}

/** An index that is never synced, and a log of which only the first two records are. */
function run(stored = (id: string) => id) {
  const disk = new FakeRun()
  for (const name of ['index', 'log']) disk.open(name)
  disk.call('fsync', '.')
  disk.write('index', 'entries')
  for (const id of ['v1', 'v2', 'v3']) {
    disk.write('log', stored(id))
    disk.acknowledge(id)
    if (id === 'v2') disk.call('fsync', 'log')
  }
  return disk.end()
}

function keptAfterPowerLoss(disk: FakeRun, data: Parameters<typeof faultsBefore>[1]) {
  const state = withPowerLoss(endOf(disk), {loses: 'everything', fileSystem: 'ext4'}, [1])
  const [{kept}] = faultsBefore(new FakeRun(state), data)
  return disk.acknowledged.filter(({atMs}) => atMs <= kept![0].untilMs).map(({id}) => id)
}

it('requires the records that were fsynced, although an older write is lost', () => {
  expect(keptAfterPowerLoss(run(), 'main workload')).toEqual(['v1', 'v2'])
})

it('requires only what precedes the first lost write if the trace does not show the values', () => {
  expect(keptAfterPowerLoss(run(), 'other workloads')).toEqual([])
  expect(
    keptAfterPowerLoss(
      run(() => 'compressed'),
      'main workload',
    ),
  ).toEqual([])
})

it('describes a kill as a fault that removes nothing', () => {
  const faults = faultsBefore(new FakeRun(endOf(run())), 'main workload')
  expect(faults.map(({what, nodes, removed}) => [what, nodes, removed])).toEqual([['kill', [1], undefined]])
})

it.each([
  {why: 'it has lost power', vote: true, topic: true},
  {why: 'it was killed', isKill: true},
  {why: 'another node has lost power', node: 2, topic: true},
  {why: 'the power loss has removed only later writes', isEarly: true},
  {why: 'the engine fsyncs its metadata', createsBeforeFsync: false},
  {why: 'the engine fsyncs its votes', unsynced: {...UNSYNCED, exceptVotes: true as const}, topic: true},
  {why: 'fsync is turned on', unsynced: null},
])('a node may lack its vote ($vote) or the topic ($topic) if $why', one => {
  const {isKill, isEarly, node = 1, createsBeforeFsync = true, unsynced = UNSYNCED, vote = false, topic = false} = one
  const disk = run()
  const kill = endOf(disk)
  const state = isKill ? kill : withPowerLoss(kill, {loses: 'everything', fileSystem: 'ext4'}, [1])
  const engine = {...KAFKA.engine!, rules: {...KAFKA.engine!.rules, createsBeforeFsync}}
  const about = {...KAFKA, nodes: [1], replicas: 1, promise: {unsynced: unsynced ?? undefined}, engine}
  const permissions = permissionsAfter(new FakeRun(state), about)
  const atMs = isEarly ? 0 : disk.acknowledged[0].atMs
  expect([permissions.mayForgetVote(node, atMs), permissions.mayLackTopic(atMs)]).toEqual([vote, topic])
})
