// On the files of real brokers, the pane's readers must agree with `wal dump`.
import {basename, join} from 'node:path'
import {afterAll, expect, it} from 'vitest'
import {lengthOf, termAt} from '../../../src/base/term-runs.ts'
import {ClusterLogs, whyNoLogs} from '../../../src/cluster/replica-logs/read/cluster-logs.ts'
import {clusterReader} from '../../../src/engines/find-reader.ts'
import {killedNode, snapshot} from '../../cli/tui/sample.ts'
import {Home, projectRoot} from '../../helpers/chronik.ts'

const home = new Home()
afterAll(() => home.remove())

it.each([
  ['chronik-server', 'chronik-server/before/node1', '__raft_metadata/0'],
  ['kafka', 'kafka-volume', 'payments/0'],
  ['nats', 'nats/store', undefined],
  ['etcd', 'etcd', undefined],
  ['rabbitmq', 'rabbitmq', undefined],
])('%s', async (engine, fixture, named) => {
  const view = {...killedNode(1), live: undefined, dataDir: join(projectRoot, 'test/fixtures', fixture)}
  const reader = await clusterReader({engine})
  const group =
    named ?? reader!.logsAt(view.dataDir).findLast(log => [...log.items].some(i => i.kind === 'Entry'))!.group
  const [topic, partition] = group.split('/')
  const {stdout} = await home.ok('wal', 'dump', view.dataDir, '-t', topic, '--partition', partition, '--json')
  const rows = stdout
    .trim()
    .split('\n')
    .map(line => JSON.parse(line))
  const dumped = rows.filter(row => (row.kind === 'Entry' && !row.overwritten) || row.kind === 'RecordBatch')
  const entries = new Map(dumped.map(row => [row.index ?? row.lastOffset, row]))
  expect(entries.size).toBeGreaterThan(2)

  const files = new ClusterLogs(reader && {...reader, logsOfNode: reader.logsAt})
  const read = () => files.read(snapshot({engine, nodes: [view]}), [group], Infinity)[0].replicas[0]
  const log = read()
  expect(read()).toEqual(log)
  expect(log.problem).toBeUndefined()
  const total = [...entries.values()].reduce((sum, row) => sum + (row.records ?? 1), 0)
  expect(log.runs.reduce((sum, run) => sum + lengthOf(run), 0)).toBe(total)
  for (const [index, {term, leaderEpoch, file, at}] of entries) {
    expect(termAt(log.runs, index)).toBe(term ?? leaderEpoch)
    const entry = {at, file: expect.stringContaining(basename(file)), description: expect.stringMatching(/\w/)}
    expect(await files.entry(view, group, index)).toMatchObject(entry)
  }
})

it('an attached cluster without directories has no logs to show', () => {
  expect(whyNoLogs(snapshot())).toBeUndefined()
  expect(whyNoLogs(snapshot({attached: {verbs: [], files: [], logs: []}}))).toContain('--node-dir')
})
