import {appendFileSync, existsSync, mkdirSync, readFileSync, writeFileSync} from 'node:fs'
import {dirname, join} from 'node:path'
import {describe, expect, it} from 'vitest'
import {kafka} from '../../src/engines/built-in.ts'
import type {ClusterState, Condition, History, LabContext} from '../../src/lab/api.ts'
import {type Damage, DamageTest} from '../../src/lab/damage/damage-test.ts'
import {patternTarget, recordTarget} from '../../src/lab/damage/target.ts'
import {DeadNodeFiles} from '../../src/lab/evidence/node-files.ts'
import {tempDir} from '../helpers/temp-dir.ts'

function directory(contents: Record<string, string>, patterns?: readonly string[]) {
  const dir = tempDir()
  for (const [file, text] of Object.entries(contents)) {
    mkdirSync(dirname(join(dir, file)), {recursive: true})
    writeFileSync(join(dir, file), text)
  }
  return {
    dir,
    files: new DeadNodeFiles({
      node: 2,
      dataDir: () => dir,
      reader: () => undefined,
      may: true,
      patterns,
      damaged: () => undefined,
      saved: () => ({restored: () => undefined}),
    }),
  }
}

describe('the byte to damage', () => {
  const wanted = {topic: 'orders', value: 'orders.7', position: 0.5}

  it('is in the value of the record, and only in a file that the engine lists', () => {
    const {files} = directory({'a.idx': 'orders.7', 'b.log': 'orders.6 padding', 'c.log': '..orders.7..'}, ['*.log'])
    expect(recordTarget(files, wanted)).toEqual({file: 'c.log', at: 9})
  })

  it('is in the largest file of the topic if values are encoded', () => {
    const {files} = directory({'orders/1': 'xx', 'orders/2': 'xxxxxx', 'other/1': 'x'.repeat(50)}, ['**'])
    expect(recordTarget(files, wanted)).toEqual({file: 'orders/2', at: 3})
  })

  it('is never in an empty file or in node.json', () => {
    expect(recordTarget(directory({log: '', 'node.json': '{}'}, ['**']).files, wanted)).toBeUndefined()
  })

  it('is in a different kind of file for each pattern of Apache Kafka', () => {
    const kinds = ['data/orders-0/0.log', 'data/__cluster_metadata-0/0.log', 'data/__cluster_metadata-0/9-1.checkpoint']
    const {files} = directory(Object.fromEntries(kinds.map(file => [file, 'xx'])), kafka.contract.damage)
    expect(kafka.contract.damage?.map(pattern => patternTarget(files, {...wanted, pattern})?.file)).toEqual(kinds)
  })
})

type Behaviour = 'repairs' | 'exits' | 'never starts' | 'serves its file' | 'returns nothing' | 'is never elected'

/** Three nodes, of which the lowest running one leads. n2 keeps its records in a file. Returns the lab's verdicts. */
async function verdicts(
  n2: Behaviour,
  how: Damage['how'],
  {showsLeader = true, patterns = ['log'], offsets = true} = {},
) {
  const {dir, files} = directory({log: ''}, patterns)
  const path = join(dir, 'log')
  const stored = (): string => (existsSync(path) ? readFileSync(path, 'utf8') : '')
  const values: string[] = []
  const up = new Set([1, 2, 3])
  let atStop = ''
  let topic = ''
  const leader = (): number => Math.min(...[...up].filter(id => id !== 2 || n2 !== 'is never elected'))
  const recover = (): void => {
    if (n2 === 'never starts' || (n2 === 'exits' && stored() !== atStop))
      throw Object.assign(new Error('exit 1'), {code: 'CHRONIK_NODE_FAILED'})
    if (n2 === 'repairs') writeFileSync(path, atStop)
    appendFileSync(path, values.join('').slice(atStop.length))
  }
  const nodes = [1, 2, 3].map(id => ({
    id,
    files,
    caughtUp: (s: ClusterState) => s,
    kill: async () => up.delete(id),
    stop: async () => {
      atStop = stored()
      up.delete(id)
    },
    start: async () => {
      if (id === 2) recover()
      up.add(id)
    },
  }))
  const state = (): unknown => {
    const partitions = showsLeader ? [{topic, partition: 0, leader: leader()}] : []
    return {snapshot: {nodes: []}, readings: [...up].map(node => ({node, live: {groups: [], refused: [], partitions}}))}
  }
  const topics = {
    create: async (name: string) => {
      topic = name
    },
    write: async () => {
      const value = `<${values.length}>`
      if (up.has(2)) appendFileSync(path, value)
      return values.push(value)
    },
    acknowledged: () => [...values],
    readBack: async () => {
      const empty = {do: 'read', result: 'ok', from: 2, highWatermark: values.length, records: []}
      if (leader() === 2 && n2 === 'returns nothing') return {operations: Array(20).fill(empty), lost: 0}
      const lost = Number(leader() === 2 && stored() !== values.join(''))
      return {operations: values.map(value => ({do: 'send', result: 'ok', value})), lost}
    },
  }
  const results: unknown[] = []
  const context = {
    seed: 1,
    topics,
    logs: {transferLeadership: async () => false},
    note: () => undefined,
    cluster: {
      nodes,
      brokers: nodes,
      failoverTimeoutMs: 1,
      has: (need: string) => (need === 'offsets' ? offsets : need === 'peers' || showsLeader),
      node: (id: number) => nodes[id - 1],
      act: async ({who}: {who: {nodes: number[]}}) => up.delete(who.nodes[0]),
      seen: async <T>(condition: Condition<T>) => condition(state() as ClusterState) || undefined,
    },
    check: Object.assign(async () => [], {
      that: (_: string, holds: unknown) => results.push(holds),
      history: (_: string, {lost}: History) => results.push(lost === 0),
      replicas: async () => results.push('replicas'),
      notApplicable: () => results.push('n/a'),
    }),
  }
  await new DamageTest(context as unknown as LabContext).run({how, where: 'old record', after: 'stop'})
  return results
}

describe.each(['flip', 'truncate', 'delete'] as const)('DamageTest: %s', how => {
  it.each<[Behaviour, unknown[]]>([
    ['repairs', [true]],
    ['exits', [true, true]],
    ['never starts', [true, undefined]],
    ['serves its file', [false]],
    ['returns nothing', [false]],
    ['is never elected', [undefined]],
  ])('a node that %s gets %j', async (behaviour, expected) => {
    expect(await verdicts(behaviour, how)).toEqual(expected)
  })

  it('reads with each other node down if leaders are not reported', async () => {
    expect(await verdicts('serves its file', how, {showsLeader: false})).toEqual(['n/a', true, false, true])
  })

  it('also compares the replicas of a store, because any node may have served the reads', async () => {
    expect(await verdicts('repairs', how, {showsLeader: false, offsets: false})).toContain('replicas')
  })

  it('does not pass if the patterns match no file', async () => {
    expect(await verdicts('repairs', how, {patterns: ['*.blk']})).toEqual([undefined])
  })
})
