import {describe, expect, it} from 'vitest'
import {runCheck} from '../../src/checks/check.ts'
import {replicasAgree} from '../../src/checks/definitions/replicas.ts'
import {storeKeyOf} from '../../src/checks/history/store-keys.ts'
import {ReplicaComparison} from '../../src/lab/replicas/comparison.ts'
import {about, Book, evidence, fault} from '../checks/evidence.ts'

const LOG = {0: 'a', 1: 'b', 2: 'c'}
const written = (final: Record<number, string> = LOG) =>
  new Book().sent('a', 0).sent('b', 1).sent('c', 2).drained(final, 3)

/** Three nodes with these copies. `reads` says what a follower does with a read. */
async function compare(
  copies: Array<Record<number, string>>,
  {
    book = written(),
    reads = 'serves',
    hasDisks = false,
    hasReadReplica = false,
    onRead = (_node: number): void => undefined,
    failoverTimeoutMs = 1,
    faults = [] as object[],
    starts = [] as object[],
    exits = [] as object[],
    down = 0,
    promise = {},
    lacks = {},
  } = {},
) {
  let leader = 1
  let ms = 1_000
  const killed: number[] = []
  const actions: string[] = []
  const views = [1, 2, 3].map(id => ({id, state: id === down ? 'CRASHED' : 'up', faults: [], dataDir: `${id}`}))
  const nodes = views.map(({id}) => ({id, start: async () => actions.push(`start ${id}`), caughtUp: () => true}))
  const recordsOf = (id: number) => Object.entries(copies[id - 1]).map(([at, value]) => ({offset: Number(at), value}))
  const reading = (node: number) => {
    const groups = [{group: 'meta/0', role: node === leader ? 'leader' : 'follower', serving: node === leader, term: 1}]
    return {node, live: {groups, partitions: []}}
  }
  const snapshot = {nodes: views, group: 'meta/0'}
  const cluster = {
    nodes,
    brokers: nodes,
    isTemporary: true,
    failoverTimeoutMs,
    has: (need: string) => need !== 'partition-leaders',
    node: (id: number) => nodes[id - 1],
    snapshot: () => snapshot,
    start: async (who: {nodes: number[]}) => who.nodes.map(id => Object.assign(views[id - 1], {state: 'up'})),
    seen: async (condition: (state: object) => unknown) =>
      condition({snapshot, readings: [1, 2, 3].map(reading)}) || undefined,
    act: async () => {
      killed.push(leader)
      actions.push(`kill ${leader}`)
      leader = (leader % 3) + 1
    },
  }
  const all = evidence({
    history: book.operations,
    faults: faults as never,
    starts: starts as never,
    exits: exits as never,
  })
  const comparison = new ReplicaComparison({
    cluster: cluster as never,
    logs: {transferLeadership: async () => false} as never,
    signal: new AbortController().signal,
    now: () => ++ms,
    evidence: all,
    replicationFactor: () => 3,
    readsLocally: reads !== 'forwards',
    fetcher: node => ({
      read: async (_, from) => {
        if (reads === 'refuses' && node !== leader) return {error: 'NOT_LEADER_OR_FOLLOWER'}
        const records = recordsOf(reads === 'forwards' ? leader : node).filter(r => r.offset >= from)
        return {records, next: (records.at(-1)?.offset ?? from - 1) + 1, highWatermark: 3}
      },
      close() {},
    }),
    storeCopies: {
      async read(node) {
        const records = new Map(recordsOf(node).map(r => [r.offset, r.value]))
        onRead(node)
        return hasReadReplica ? {records} : undefined
      },
    },
    diskRecords: () =>
      hasDisks ? dir => () => ({records: new Map(recordsOf(Number(dir)).map(r => [r.offset, r.value]))}) : undefined,
  })
  const replicas = await comparison.read()
  const verdict = runCheck(replicasAgree, {...all, replicas}, {...about, promise, lacks}, '')
  return {...verdict, killed, actions, sources: replicas.map(r => r.source), left: comparison.pending()}
}

describe('the way to read a replica', () => {
  it.each([
    ['serves', false, ['node', 'node', 'node'], []],
    ['refuses', true, ['node', 'disk', 'disk'], []],
    ['refuses', false, ['node', 'leader', 'leader'], [1, 2]],
    ['forwards', false, ['leader', 'leader', 'leader'], [1, 2]],
  ])('if a follower %s reads, with a disk reader: %s', async (reads, hasDisks, sources, killed) => {
    expect(await compare([LOG, LOG, LOG], {reads, hasDisks})).toMatchObject({result: 'pass', sources, killed, left: []})
    const lacking = await compare([LOG, LOG, {0: 'a', 2: 'c'}], {reads, hasDisks})
    expect(lacking).toMatchObject({result: 'fail', nodes: [3], seen: expect.stringContaining('t/0 offset 1')})
  })

  it.each(['refuses', 'forwards'])('is readReplica, if a follower %s other reads', async reads => {
    const options = {reads, hasReadReplica: true}
    const sources = ['node', 'node', 'node']
    expect(await compare([LOG, LOG, LOG], options)).toMatchObject({result: 'pass', sources, killed: []})
    expect(await compare([LOG, LOG, {0: 'a', 2: 'c'}], options)).toMatchObject({result: 'fail', nodes: [3], killed: []})
  })

  it('waits for a key that the copy of a store lacks, although it has a later one', async () => {
    const copies: Array<Record<number, string>> = [LOG, LOG, {0: 'a', 2: 'c'}]
    const onRead = (node: number): void => {
      copies[node - 1] = LOG
    }
    const options = {reads: 'refuses', hasReadReplica: true, onRead, failoverTimeoutMs: 100}
    expect(await compare(copies, options)).toMatchObject({result: 'pass', killed: []})
  })

  it('starts a killed leader only after the next kill, so that it does not win again', async () => {
    const {actions} = await compare([LOG, LOG, LOG], {reads: 'forwards'})
    expect(actions).toEqual(['kill 1', 'kill 2', 'start 1', 'start 2'])
  })
})

describe('replicas-agree', () => {
  it.each<Record<number, string>>([
    {0: 'a', 1: 'x', 2: 'c'},
    {0: 'a', 2: 'c'},
  ])('names the key of a store, both values, and the time of the acknowledgement: %j', async copy => {
    const {seen, lines} = await compare([LOG, copy, LOG], {lacks: {offsets: 'it is a store'}})
    expect(seen).toMatch(new RegExp(`^n2 .*${storeKeyOf('t-0', 'b')}.* n1 n3 .*b$`))
    expect(seen).toMatchSnapshot()
    expect(lines[0].text).toContain('0.004 s')
  })

  it('names the key of an unacknowledged write that only one replica has', async () => {
    const book = new Book().sent('a', 0).sent('b', undefined, {result: 'info'}).sent('c', 2)
    const short = {0: 'a', 2: 'c'}
    const {seen} = await compare([short, LOG, short], {book: book.drained(short, 3), lacks: {offsets: 'it is a store'}})
    expect(seen).toContain(storeKeyOf('t-0', 'b'))
  })

  it.each([
    ['another record', {0: 'a', 1: 'x', 2: 'c'}, 1],
    ['no last record', {0: 'a', 1: 'b'}, 2],
    ['no record', {}, 0],
  ])('names the node with %s, and the offset', async (_, copy, offset) => {
    const verdict = await compare([LOG, copy, LOG])
    expect(verdict).toMatchObject({result: 'fail', nodes: [2], seen: expect.stringContaining(`offset ${offset}`)})
  })

  it('blames the node that served the final read, if that one lacks an acknowledged record', async () => {
    for (const short of [
      {0: 'a', 2: 'c'},
      {0: 'a', 1: 'b'},
    ] as Array<Record<number, string>>) {
      const book = new Book().sent('a', 0).sent('b', 1).sent('c', 2)
      book.drained(short, short[2] ? 3 : 2)
      expect(await compare([short, LOG, LOG], {book})).toMatchObject({result: 'fail', nodes: [1]})
    }
  })

  it('follows the majority for a record that was never acknowledged', async () => {
    const odd = {0: 'a', 1: 'x'}
    const book = new Book().sent('a', 0).drained(odd, 2)
    const usual = {0: 'a', 1: 'y'}
    expect(await compare([odd, usual, usual], {book})).toMatchObject({result: 'fail', nodes: [1]})
  })

  it('ignores records after the final read, and deleted ones', async () => {
    const book = written().did('delete', {offset: 1})
    expect((await compare([LOG, {...LOG, 3: 'late'}, {1: 'b', 2: 'c'}], {book})).result).toBe('pass')
  })

  it('lets replicas of a compacted topic differ in overwritten values only', async () => {
    const records = ['k', 'k', 'j'].map((key, offset) => ({offset, key, value: 'abc'[offset]}))
    const book = new Book().read(0, {}, {final: true, table: true, records, highWatermark: 3, next: 3})
    expect((await compare([LOG, {1: 'b', 2: 'c'}, LOG], {book})).result).toBe('pass')
    expect(await compare([LOG, {0: 'a', 2: 'c'}, LOG], {book})).toMatchObject({result: 'fail', nodes: [2]})
  })

  it('lets replicas hold the records of aborted transactions', async () => {
    const book = new Book().read(0, {0: 'a', 2: 'c'}, {final: true, highWatermark: 3, next: 3, lastStable: 3})
    expect((await compare([LOG, LOG, LOG], {book})).result).toBe('pass')
  })

  it.each([[[]], [[fault({what: 'flip', nodes: [2]})]]])('is unknown if an intact node is down', async faults => {
    expect(await compare([LOG, LOG, {}], {down: 3, faults})).toMatchObject({result: 'unknown', nodes: [3]})
  })

  it('counts only the replicas that were read, if a damaged node is down', async () => {
    const verdict = await compare([LOG, LOG, {}], {down: 3, faults: [fault({what: 'flip', nodes: [3]})]})
    expect(verdict).toMatchObject({result: 'pass', nodes: [1, 2], seen: expect.stringMatching(/^2 of 3 /)})
  })

  it('starts a node that has exited on a disk error, and reads it', async () => {
    const exits = [{node: 3, afterDiskError: true}]
    expect(await compare([LOG, LOG, LOG], {down: 3, exits})).toMatchObject({result: 'pass', nodes: [1, 2, 3]})
  })

  it('lets a wiped node stay behind, but not serve a log with a gap', async () => {
    const faults = [fault({what: 'wipe', nodes: [3]})]
    expect(await compare([LOG, LOG, {0: 'a'}], {faults})).toMatchObject({result: 'pass', nodes: [1, 2]})
    expect(await compare([LOG, LOG, {2: 'c'}], {faults})).toMatchObject({result: 'fail', nodes: [3]})
  })

  it.each([
    ['its file was restored', {what: 'flip', restored: true as const}, []],
    ['it caught up after a wipe', {what: 'wipe'}, [{node: 3, orderedAtMs: 200, caughtUpAtMs: 300}]],
    ['it is damaged only later', {what: 'wipe', atMs: 9_000}, []],
    ['another node is damaged', {what: 'flip', nodes: [2]}, []],
  ])('fails an empty replica if %s', async (_, damage, starts) => {
    const faults = [fault({nodes: [3], atMs: 100, ...damage})]
    expect(await compare([LOG, LOG, {}], {faults, starts})).toMatchObject({result: 'fail', nodes: [3]})
  })

  it('fails replicas that differ after a power loss without fsync', async () => {
    const faults = [fault({what: 'power loss', nodes: [1, 2, 3]})]
    const promise = {unsynced: {setting: '', exceptTopics: []}}
    expect((await compare([LOG, LOG, {...LOG, 1: 'x'}], {faults, promise})).result).toBe('fail')
  })

  it('judges a node whose file the lab has damaged by what it serves, not by its disk', async () => {
    const faults = [fault({what: 'flip', nodes: [3]})]
    const verdict = await compare([LOG, LOG, {...LOG, 1: 'B'}], {faults, reads: 'refuses', hasDisks: true})
    expect(verdict).toMatchObject({result: 'fail', sources: ['node', 'disk', 'leader']})
  })

  it('reports a permitted loss if faults destroyed every copy', async () => {
    const faults = [fault({what: 'wipe', nodes: [1, 2, 3]})]
    expect(await compare([LOG, LOG, {...LOG, 1: 'x'}], {faults})).toMatchObject({loss: {permitted: true}})
  })
})
