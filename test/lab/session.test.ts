import {appendFileSync, mkdirSync, rmSync} from 'node:fs'
import {beforeEach, describe, expect, it} from 'vitest'
import type {ActionOutcome} from '../../src/base/contracts/fact.ts'
import type {ClusterSnapshot, NodeView} from '../../src/base/contracts/supervisor-protocol.ts'
import {readHistory} from '../../src/checks/history.ts'
import type {Action} from '../../src/cluster/faults/catalogue.ts'
import type {ClusterPlace} from '../../src/cluster/supervisor/registry.ts'
import {type NodeChange, observationsFileOf, sessionDirOf} from '../../src/cluster/supervisor/session/files.ts'
import {LoadRecord, recordDeletion} from '../../src/cluster/supervisor/session/load-record.ts'
import {type ObservedCluster, SessionRecorder} from '../../src/cluster/supervisor/session/recorder.ts'
import {EvidenceBook} from '../../src/lab/evidence/evidence-book.ts'
import {SessionClock} from '../../src/lab/session/clock.ts'
import {observationsOf, recordedLoadsOf, sessionStartOf} from '../../src/lab/session/files.ts'
import {replayHistory} from '../../src/lab/session/history.ts'
import {obstaclesIn} from '../../src/lab/session/obstacles.ts'
import {type Restart, replaySession} from '../../src/lab/session/replay.ts'
import {judgeRestarts, restartTable} from '../../src/lab/session/restarts.ts'
import type {CompletedOperation} from '../../src/workloads/continuous/counted-load.ts'
import {Recorder} from '../../src/workloads/recorder.ts'
import {tempDir} from '../helpers/temp-dir.ts'

let place: ClusterPlace
beforeEach(() => {
  place = {name: 'test', dir: tempDir()}
})

function snapshotOf(states: Array<NodeView['state']>, more: Partial<ClusterSnapshot> = {}): ClusterSnapshot {
  const nodes = states.map((state, at) => ({id: at + 1, state, incarnation: `i${at + 1}`, faults: []}))
  return {nodes, quorum: 2, ...more} as unknown as ClusterSnapshot
}

describe('the record of a supervisor', () => {
  function recording() {
    const listeners: Array<(change: NodeChange) => void> = []
    const cluster = {
      dir: place.dir,
      nodes: [1, 2, 3].map(node => ({config: {node}, state: 'up', incarnation: `i${node}`})),
      snapshot: () => snapshotOf(cluster.nodes.map(({state}) => state as NodeView['state'])),
      onChange: () => undefined,
      onGroup: (run: (change: NodeChange) => void) => listeners.push(run),
    }
    const recorder = new SessionRecorder(cluster as unknown as ObservedCluster, 1)
    const report = (node: number, term: number, commit: number): void =>
      listeners[0]({node, incarnation: `i${node}`, group: 'g/0', term, commit, lastIndex: commit} as NodeChange)
    return {cluster, recorder, report}
  }

  function replayed() {
    const clock = new SessionClock(sessionStartOf(place))
    const book = new EvidenceBook(clock.now)
    return {...replaySession(book, clock, {observations: observationsOf(place), events: []}), ...book.evidence}
  }

  const KILL: Action = {do: 'kill', who: {nodes: [1]}, powerLoss: true}
  const outcome = (outcome: 'applied' | 'unchanged'): ActionOutcome => ({
    did: [{node: 1, outcome, effect: 'killed'}],
    facts: [],
  })

  it('keeps each transition and each step back, and the highest commit index of every node before it', () => {
    const {report} = recording()
    for (let commit = 1; commit <= 100; commit++) for (const node of [1, 2]) report(node, 1, commit)
    report(2, 2, 100)
    report(2, 2, 99)
    const {changes} = replayed()
    expect(changes.map(({node, term, commit}) => [node, term, commit])).toEqual([
      [1, 1, 1],
      [2, 1, 1],
      [1, 1, 100],
      [2, 1, 100],
      [2, 2, 100],
      [2, 2, 99],
    ])
    expect(changes.map(({atMs}) => atMs)).toEqual(changes.map(({atMs}) => atMs).sort((a, b) => a - b))
  })

  it('gives the checks a power loss with the process that it ended, and no action without an effect', async () => {
    const {cluster, recorder} = recording()
    await recorder.record(KILL, async () => {
      expect(replayed().actionsInProgress).toBe(1)
      cluster.nodes[0].state = 'killed'
      return outcome('applied')
    })
    await recorder.record(KILL, async () => outcome('unchanged'))
    await expect(recorder.record(KILL, () => Promise.reject(new Error('refused')))).rejects.toThrow('refused')
    expect(replayed()).toMatchObject({
      injected: 1,
      actionsInProgress: 0,
      faults: [{what: 'power loss', nodes: [1], landed: true, ended: ['i1']}],
      exits: [{node: 1, asked: true}],
    })
  })

  it('cannot be judged once a line could not be written', () => {
    const {report} = recording()
    rmSync(sessionDirOf(place.dir), {recursive: true})
    report(1, 1, 1)
    mkdirSync(sessionDirOf(place.dir))
    report(1, 2, 1)
    expect(() => observationsOf(place)).toThrow(expect.objectContaining({code: 'CHRONIK_NO_SESSION'}))
  })

  it('can be read while a line is being written', () => {
    recording().report(1, 1, 1)
    appendFileSync(observationsFileOf(place.dir), '{"atMs":')
    expect(observationsOf(place)).toHaveLength(1)
  })
})

describe('the history of the loads', () => {
  beforeEach(() => {
    mkdirSync(sessionDirOf(place.dir))
  })

  const LOG = {topic: 'load', partition: 0, process: 'writer', tookMs: 0}
  const send = (values: string[], offset: number, topic = 'load'): CompletedOperation => ({
    ...LOG,
    topic,
    do: 'send',
    values,
    acks: -1,
    idempotent: false,
    sent: {result: 'ok', offset},
  })

  function replayed({isStore = false} = {}) {
    const clock = new SessionClock({atMs: 0})
    const history = new Recorder(clock.now)
    const {operations, isIncomplete} = recordedLoadsOf(place.dir)
    const recorded = {loads: operations, produced: {writes: [], isIncomplete: false}}
    return {...replayHistory(history, clock, recorded, {isStore}), operations: history.operations, isIncomplete}
  }

  it('has every value at its offset, and no value of another client', () => {
    const load = new LoadRecord(place.dir, 'load-a')
    load.add(send(['a', 'b'], 7))
    const records = ['a', 'b', 'foreign'].map((value, n) => ({offset: 7 + n, value}))
    load.add({...LOG, do: 'read', from: 7, next: 10, records})
    expect(replayed()).toMatchObject({
      logs: [{topic: 'load', partition: 0, from: 7}],
      operations: [
        {value: 'a', offset: 7},
        {value: 'b', offset: 8},
        {records: records.slice(0, 2), next: 10},
      ],
    })
  })

  it('numbers the values of several loads in a store together', () => {
    const [first, second] = ['load-a', 'load-b'].map(tag => new LoadRecord(place.dir, tag))
    first.add(send(['a0'], 0))
    second.add(send(['b0'], 0))
    first.add(send(['a1'], 1))
    const {operations} = replayed({isStore: true})
    expect(operations.map(({value, offset}) => `${value}@${offset}`)).toEqual(['a0@0', 'b0@1', 'a1@2'])
  })

  it("finds a loss in the load's own final read of a queue, and none before that read", () => {
    const load = new LoadRecord(place.dir, 'load-a')
    load.add(send(['a', 'b'], 0))
    expect(readHistory(replayed().operations)).toMatchObject({lost: 0, unread: 2})
    load.add({...LOG, do: 'read', from: 0, next: 2, records: [{offset: 1, value: 'b'}], isFinal: true})
    expect(readHistory(replayed().operations)).toMatchObject({lost: 1, unread: 0})
  })

  it('omits the writes to a topic before its deletion, and no others', () => {
    const load = new LoadRecord(place.dir, 'load-a')
    load.add(send(['before'], 0))
    load.add(send(['other'], 0, 'load-2'))
    recordDeletion(place.dir, 'load')
    load.add(send(['after'], 0))
    expect(replayed().operations.map(({value}) => value)).toEqual(['other', 'after'])
  })

  it('is incomplete once a load has exceeded its limit', () => {
    const load = new LoadRecord(place.dir, 'load-a', 2)
    load.add(send(['a', 'b'], 0))
    expect(replayed().isIncomplete).toBe(false)
    load.add(send(['c'], 2))
    expect(replayed()).toMatchObject({isIncomplete: true, operations: [{value: 'a'}, {value: 'b'}]})
  })
})

describe('the restarts of a session', () => {
  const onDisk = {term: 2, vote: 1, file: 'wal', at: 0}
  const restart = (more: Partial<Restart>): Restart => ({node: 1, atMs: 10, onDisk, ...more}) as Restart
  const [same, differs] = (['same', 'differs'] as const).map(result => restart({match: {result}}))
  const intact = {faults: [], starts: []}

  it.each([
    ['not applicable', []],
    ['pass', [same]],
    ['fail', [differs, same]],
    ['unknown', [restart({})]],
    ['unknown', [same, restart({diskError: 'bad magic'})]],
  ])('are judged as %s', (result, restarts) => {
    expect(judgeRestarts(restarts, intact).result).toBe(result)
  })

  it('may differ only after damage to that node', () => {
    const damaged = (node: number, atMs: number) => ({
      faults: [{what: 'damage', nodes: [node], atMs, landed: true}],
      starts: [],
    })
    const results = [damaged(1, 5), damaged(2, 5), damaged(1, 20)].map(e => judgeRestarts([differs], e).result)
    expect(results).toEqual(['not applicable', 'fail', 'fail'])
  })

  it('show a difference in the table, even after a correct restart', () => {
    expect(restartTable([same, differs, same], 'g/0')).toMatchObject([{node: 1, match: {result: 'differs'}}])
  })
})

it('a fault in force and an action in progress prevent the final read, and a node that is down does not', () => {
  const faults = [{name: 'f3', kind: 'partition', what: 'n1 | n2 n3'}] as ClusterSnapshot['faults']
  const found = (snapshot: ClusterSnapshot, actions = 0) =>
    obstaclesIn(snapshot, actions).map(({next, preventsReads}) => [next, preventsReads])
  expect(found(snapshotOf(['up', 'up', 'up']))).toEqual([])
  expect(found(snapshotOf(['up', 'up', 'up']), 1)).toEqual([['chronik events -f', true]])
  expect(found(snapshotOf(['killed', 'refused', 'up'], {faults}))).toEqual([
    ['chronik heal', true],
    ['chronik start', false],
    ['chronik repair 2', false],
  ])
})
