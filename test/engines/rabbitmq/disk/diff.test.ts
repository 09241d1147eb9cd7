import {describe, expect, it} from 'vitest'
import {compareLogs} from '../../../../src/cli/wal/compare-logs.ts'
import {replicasOf} from '../../../../src/cli/wal/inspection.ts'
import {exitOfComparisons} from '../../../../src/cli/wal/verdicts.ts'
import {readDataDirectory} from '../../../../src/engines/rabbitmq/disk/index.ts'
import {inspectionOf} from '../../../helpers/inspection.ts'
import {tempDir} from '../../../helpers/temp-dir.ts'
import {type Replica, writeReplica} from './replica.ts'

const root = tempDir()
const written = (replica: Replica): string => writeReplica(tempDir(root), replica)

async function compared(...replicas: Replica[]): Promise<[verdict: string, at: number | undefined, exit: number]> {
  const found = replicasOf(await inspectionOf(replicas.map(written)), 'all')
  const all = await compareLogs(found.filter(({log}) => log.group === found.at(-1)?.log.group))
  expect(all).toHaveLength(1)
  return [all[0].verdict, all[0].at, exitOfComparisons(all)]
}

describe('wal diff of a queue with a snapshot', () => {
  const healthy = {log: '1-5:1 6-40:2', applied: 40}
  const at = (index: number, term = 2) => ({snapshot: {index, term}})

  it.each<[string, Replica, string, number?]>([
    ['before a gap', {log: '1-9:1 !21-40:2', applied: 40, ...at(20)}, 'same'],
    // These two have only the snapshot's term in common with the other replica.
    ['and nothing after it', {log: '1-9:1', applied: 5, ...at(40)}, 'same', 3],
    ['that reach beyond it', {log: '1-30:1', applied: 5, ...at(20)}, 'behind', 3],
    ['that were partly overwritten', {log: '1-30:1 !21-40:2', applied: 40, ...at(20)}, 'same'],
    ['up to it, before a later snapshot', {log: '1-20:1 !21-40:2', applied: 40, ...at(35)}, 'same'],
    ['before a gap and a later snapshot', {log: '1-9:1 21-40:2', applied: 40, ...at(35)}, 'same'],
  ])('skips uncommitted entries that an installed snapshot has replaced: %s', async (_, replica, verdict, exit = 0) => {
    expect(await compared(replica, healthy)).toEqual([verdict, undefined, exit])
    expect(await compared(healthy, replica)).toEqual([verdict, undefined, exit])
  })

  it.each<[string, Replica, number]>([
    ['without a snapshot', {log: '1-9:1 10-40:2', applied: 40}, 6],
    ['in the history of its own snapshot', {log: '1-9:1 10-40:2', applied: 40, ...at(35)}, 6],
    ['before a flag within one term', {log: '1-5:1 6-20:2x !21-40:2', applied: 40, ...at(20)}, 6],
    ['after an installed snapshot', {log: '1-9:1 !21-29:2 30-40:2x', applied: 40, ...at(20)}, 30],
    ["in the snapshot's term", {log: '1-9:1', applied: 5, ...at(40, 3)}, 40],
    [
      'in entries that the snapshot needs',
      {log: '2-3:1x', applied: 20, snapshot: {index: 20, term: 2, live: [2, 3]}},
      2,
    ],
  ])('reports a divergence %s', async (_, replica, index) => {
    expect(await compared(replica, healthy)).toEqual(['DIVERGED', index, 1])
  })
})

describe('wal diff of a queue that was deleted and declared again', () => {
  const old = {log: '1-30:1', applied: 30}
  const afterSnapshot = {log: '21-40:1x', applied: 40, snapshot: {index: 20, term: 1}}

  it.each<[string, Replica]>([
    ['has its first entry', {log: '1-9:1x', applied: 9, startMs: 5_000}],
    ['has equal entries', {log: '1-9:1', applied: 9, startMs: 5_000}],
    ['has taken a snapshot', {...afterSnapshot, startMs: 5_000}],
  ])('does not compare the old queue with a new one that %s', async (_, replica) => {
    expect(await compared(old, replica)).toEqual(['apart', undefined, 3])
  })

  it.each<[string, Replica, number]>([
    ['was added later', {log: '1-4:1 5-30:1x', applied: 30, createdMs: 5_000}, 5],
    ['has taken a snapshot', afterSnapshot, 21],
  ])('reports a divergence of a member of the same queue that %s', async (_, replica, index) => {
    expect(await compared(old, replica)).toEqual(['DIVERGED', index, 1])
  })

  it.each(['A', 'Z'])('reads only the registered member, %s, of a node that has both', uid => {
    const dir = writeReplica(written(old), {log: '1-2:4', applied: 2, uid})
    expect(readDataDirectory(dir).partitions?.map(log => [...(log.entries ?? [])].length)).toEqual([2])
  })
})
