import {describe, expect, it} from 'vitest'
import type {FaultView} from '../../../src/base/contracts/faults.ts'
import type {ClusterSnapshot, NodeView} from '../../../src/base/contracts/supervisor-protocol.ts'
import type {Effect} from '../../../src/cli/tui/effects.ts'
import {pressed} from '../../../src/cli/tui/keys.ts'
import {plainText} from '../../../src/cli/tui/lines.ts'
import type {Model, StoredVote, Tour} from '../../../src/cli/tui/model.ts'
import {type Input, reduce} from '../../../src/cli/tui/reduce.ts'
import {guided, tourFrom} from '../../../src/cli/tui/tour/guide.ts'
import {guideRows} from '../../../src/cli/tui/tour/guide-pane.ts'
import {TASKS} from '../../../src/cli/tui/tour/tasks.ts'
import type {Action} from '../../../src/cluster/faults/catalogue.ts'
import {logsOf} from '../../cluster/replica-logs/sample.ts'
import {drawn, empty, event, figure, NOW, snapshot, upNode} from './sample.ts'

/** Positions in `TASKS`. */
const TASK = {find: 0, kill: 2, votes: 3, restart: 4, isolate: 5, heal: 6, majority: 7, cutPower: 8, restorePower: 9}

/** Somebody on a tour: what happens and what is typed, and what the guide has ordered. */
class Guest {
  model: Model
  readonly effects: Effect[] = []

  constructor(at: number, shown: ClusterSnapshot) {
    this.model = {...empty({name: 'tour'}), tour: tourFrom(at)}
    if (TASKS[at].showsLogs) this.model = reduce(this.model, figure(100))
    this.sees(shown)
  }

  happens(...all: Input[]): void {
    for (const h of all) {
      const {model, effects} = guided(reduce(this.model, h))
      this.model = model
      this.effects.push(...effects)
    }
  }

  sees(shown: ClusterSnapshot): void {
    this.happens({what: 'snapshot', snapshot: shown, nowMs: NOW})
  }

  types(...keys: string[]): void {
    for (const key of keys) {
      const {model, effects} = pressed(this.model, key, 8)
      this.effects.push(...effects)
      this.model = model
      this.sees(this.model.snapshot ?? snapshot())
    }
  }

  get ordered(): Action[] {
    return this.effects.flatMap(o => (o.effect === 'act' ? [o.action] : []))
  }

  /** Expects the state of the task, and that the guide's text is that of the snapshot. */
  expectGuide(state: Tour['state']): void {
    expect(this.model.tour?.state).toBe(state)
    expect(this.reads).toMatchSnapshot()
  }

  get reads(): string {
    const rows = guideRows(this.model, 80).slice(1)
    const text = rows.map(row => plainText(row).trim()).join(' ')
    // Whatever was seen, the explanation is not cut.
    expect(text).toContain(this.model.tour?.explanation.slice(-30))
    return text
  }
}

/** n2 leads; `changes` are to single nodes. */
function cluster(leader: number, term: number, changes: Record<number, Partial<NodeView>> = {}): ClusterSnapshot {
  const nodes = [1, 2, 3].map(id =>
    upNode(id, {role: id === leader ? 'leader' : 'follower', term, vote: leader, ...changes[id]}),
  )
  for (const {live, role, term = 0} of nodes)
    for (const group of live?.groups ?? []) Object.assign(group, {role, term, leader})
  const up = nodes.filter(n => n.pid !== undefined && !n.faults.includes('cut off')).length
  const health = up === 3 ? 'HEALTHY' : up === 2 ? 'DEGRADED' : up === 1 ? 'NO QUORUM' : 'DOWN'
  return snapshot({leader, leaderTerm: term, health, up, nodes})
}

const DEAD = {state: 'killed', pid: undefined, role: undefined} as const
const CUT = {detail: 'cut off', faults: ['cut off']}
const powerLoss = (node: number): Input => {
  const lost = event('12:41:07.000', 'fault', `n${node} lost power`, {powerLoss: true, unsyncedBytes: 512})
  return lost.what === 'event' ? {...lost, event: {...lost.event, node}} : lost
}
const hardStates = (...votes: StoredVote[]): Input => ({
  what: 'rows',
  pane: 'wal',
  rows: votes.map(stored => ({text: 'HardState', stored})),
})

describe('tour', () => {
  it('the leader is found when it is selected; of a follower it says that it is one', () => {
    const guest = new Guest(TASK.find, cluster(2, 4))
    expect(guest.model.selected).not.toBe(2)
    guest.types('3')
    guest.expectGuide('asked')
    guest.types('2')
    guest.expectGuide('done')
  })

  it('the leader is killed when another leads a higher term; a dead follower is not what was asked for', () => {
    const guest = new Guest(TASK.kill, cluster(2, 4))
    guest.sees(cluster(2, 4, {3: DEAD}))
    guest.expectGuide('asked')
    guest.sees(cluster(0, 4, {2: DEAD}))
    expect(guest.model.tour?.state).toBe('asked')
    guest.sees(cluster(1, 5, {2: DEAD}))
    guest.expectGuide('done')
  })

  it('a group that had no leader when the task was asked is looked at from when it has one', () => {
    const guest = new Guest(TASK.kill, cluster(0, 0))
    guest.model = {...guest.model, tour: {...tourFrom(2), state: 'asked', before: guest.model}}
    guest.sees(cluster(3, 1))
    expect(guest.model.tour?.state).toBe('asked')
    guest.sees(cluster(1, 2, {3: DEAD}))
    guest.expectGuide('done')
  })

  it('votes are told as the disks have them', () => {
    const guest = new Guest(TASK.votes, cluster(1, 5, {2: DEAD}))
    guest.types(...':hardstate', 'enter')
    expect(guest.effects).toMatchObject([{effect: 'run', words: ['hardstate']}])
    guest.happens(hardStates({node: 1, term: 5, vote: 1}, {node: 2, term: 4, vote: 2}, {node: 3, term: 5, vote: 1}))
    expect(guest.model.tour?.state).toBe('asked')
    guest.happens({what: 'result', id: guest.model.command.id, text: '', ok: true})
    guest.expectGuide('done')
  })

  it('votes are also read in the pane of the WAL, the newest of each disk', () => {
    const guest = new Guest(TASK.votes, cluster(1, 5, {2: DEAD}))
    guest.happens(hardStates({node: 3, term: 4, vote: 2}, {node: 3, term: 5, vote: 1}))
    expect(guest.model.tour?.state).toBe('asked')
    guest.types('w')
    guest.expectGuide('done')
  })

  it('a dead node is back when it has caught up, and not before', () => {
    const guest = new Guest(TASK.restart, cluster(1, 5, {2: DEAD}))
    expect(guest.reads).toContain('type  2  s')
    guest.sees(cluster(1, 5, {2: {lag: 9}}))
    expect(guest.model.tour?.state).toBe('asked')
    guest.sees(cluster(1, 5))
    guest.expectGuide('done')
  })

  it('a leader is cut off when the others have another; a dead one is told apart', () => {
    const guest = new Guest(TASK.isolate, cluster(1, 5))
    guest.sees(cluster(2, 6, {1: DEAD}))
    guest.expectGuide('asked')
    guest.sees(cluster(2, 6, {1: {...CUT, role: 'leader', term: 5}}))
    guest.expectGuide('done')
  })

  it('the network is healed when all are in one term', () => {
    const guest = new Guest(TASK.heal, cluster(2, 6, {1: {...CUT, role: 'leader', term: 5}}))
    guest.sees(cluster(2, 6, {1: {term: 5}}))
    expect(guest.model.tour?.state).toBe('asked')
    guest.sees(cluster(2, 6))
    guest.expectGuide('done')
  })

  it('healing is complete once the pane has seen the tail replaced, and names its index', () => {
    const guest = new Guest(TASK.heal, cluster(2, 6, {1: {...CUT, role: 'leader', term: 5}}))
    const logs = (own: string): Input => ({
      what: 'replicas',
      group: 'load/0',
      logs: logsOf(own, '5x40 6x9', '5x40 6x9'),
    })
    expect(guest.model).toMatchObject({group: 'load/0', focus: 'replicas'})
    guest.happens(logs('5x42'))
    guest.sees(cluster(2, 6))
    expect(guest.model.tour?.state).toBe('asked')
    guest.happens(logs('5x40 6x9'))
    expect(guest.reads).toContain('index 41')
  })

  it('a task on the replica logs starts the load once, and waits for its first write', () => {
    const guest = new Guest(TASK.restart, cluster(1, 5, {2: DEAD}))
    guest.sees(cluster(1, 5))
    guest.types('n')
    expect(guest.effects).toEqual([{effect: 'load', on: true}])
    expect(guest.model.tour?.state).toBe('preparing')
    guest.happens(figure(3))
    expect(guest.model.tour?.state).toBe('asked')
  })

  it('the majority is lost with the second node', () => {
    const guest = new Guest(TASK.majority, cluster(2, 6))
    guest.sees(cluster(2, 6, {1: DEAD}))
    guest.expectGuide('asked')
    guest.sees(cluster(2, 6, {1: DEAD, 3: DEAD}))
    guest.expectGuide('done')
  })

  it('the power is cut when the journal says so of every node; a mere kill is told apart', () => {
    const all = cluster(0, 6, {1: DEAD, 2: DEAD, 3: DEAD})
    const guest = new Guest(TASK.cutPower, cluster(2, 6))
    expect(guest.ordered).toMatchObject([{do: 'disk', who: {nodes: [1, 3]}}])
    guest.sees({...cluster(2, 6), faults: [{kind: 'disk'} as FaultView]})
    guest.sees(all)
    guest.expectGuide('asked')
    guest.happens(powerLoss(1), powerLoss(2))
    expect(guest.model.tour?.state).toBe('asked')
    guest.happens(powerLoss(3))
    guest.expectGuide('done')
  })

  it('after a power cut the load has the last word, also when writes are missing', () => {
    for (const missing of [0, 3]) {
      const guest = new Guest(TASK.restorePower, cluster(0, 6, {1: DEAD, 2: DEAD, 3: DEAD}))
      guest.happens(figure(6_204))
      guest.sees(cluster(3, 7))
      expect(guest.model.tour?.state).toBe('asked')
      guest.happens(event('12:41:07.000', 'load', 'read back', {acked: 6_204, missing, after: '3 nodes down'}))
      expect(/\b3 \D+6,204/.test(guest.reads)).toBe(missing > 0)
      guest.expectGuide('done')
    }
  })

  it('a task that needs another cluster than there is gets one, by one action', () => {
    const guest = new Guest(TASK.restart, cluster(1, 5))
    guest.expectGuide('preparing')
    guest.sees(cluster(1, 5))
    guest.happens({what: 'result', id: guest.model.command.id, text: 'killed', ok: true})
    guest.sees(cluster(1, 5))
    expect(guest.ordered).toEqual([{do: 'kill', who: {role: 'leader'}}])
    guest.sees(cluster(2, 6, {1: DEAD}))
    expect(guest.reads).toContain('type  1  s')
  })

  it('n skips, N goes back, a begins again, and Enter goes on only from what is done', () => {
    const guest = new Guest(TASK.find, cluster(2, 4))
    guest.types('enter')
    expect(guest.model.tour?.at).toBe(0)
    guest.types('n')
    expect(guest.model.tour).toMatchObject({at: 1, done: []})
    guest.types('N', '2', 'a')
    expect(guest.model.tour).toMatchObject({at: 0, state: 'asked', done: [0]})
    guest.types('2', 'enter')
    expect(guest.model.tour?.at).toBe(1)
    for (const _ of TASKS) guest.types('n')
    expect(guest.model.tour?.at).toBe(TASKS.length - 1)
  })

  it('what is asked fits its rows in the smallest terminal, with room for a word about what was done instead', () => {
    for (const [at, {title}] of TASKS.entries()) {
      const guest = new Guest(at, cluster(0, 6, {1: DEAD, 2: DEAD, 3: DEAD}))
      const asked = {...guest.model, tour: guest.model.tour && {...guest.model.tour, state: 'asked' as const}}
      const rows = guideRows({...asked, tour: {...asked.tour, before: asked}} as Model, 76).map(plainText)
      expect(
        rows.findIndex(row => row.startsWith(' type  ')),
        title,
      ).toBeGreaterThan(0)
    }
  })

  it('80x24: guide, nodes and events', async () => {
    const guest = new Guest(TASK.kill, cluster(2, 4))
    guest.happens(figure(6_204), event('12:40:58.101', 'fault', 'n3 kill SIGKILL pid 48213 by tour (pid 512)'))
    guest.sees(cluster(2, 4, {3: DEAD}))
    await expect(drawn(guest.model, {columns: 80, rows: 24})).toMatchFileSnapshot('frames/tour-80x24.txt')
  })

  it('when its cluster has ended it says how to go on, and takes no more actions', () => {
    const guest = new Guest(TASK.majority, cluster(2, 4))
    guest.happens({what: 'gone', gone: {word: 'DOWN', atMs: NOW, by: 'by chronik cluster down'}})
    expect(guest.reads).toContain('chronik tour --from 8')
    guest.types('u', ':', 'n')
    expect(guest.effects).toEqual([])
    guest.types('q')
    expect(guest.effects).toEqual([{effect: 'leave', stop: false}])
  })
})
