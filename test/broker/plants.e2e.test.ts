import {dirname, join} from 'node:path'
import {fileURLToPath} from 'node:url'
import {Kafka, logLevel} from 'kafkajs'
import {describe, expect, it} from 'vitest'
import {nodeFiles} from '../../src/base/io/node/read-only-files.ts'
import {readWalNode} from '../../src/engines/wal/node.ts'
import {Nodes, until} from '../helpers/nodes.ts'

const root = dirname(dirname(dirname(fileURLToPath(import.meta.url))))
const METADATA = '__raft_metadata/0'

type RaftState = Record<'term' | 'vote' | 'commit' | 'lastIndex', number | undefined>

interface Replica {
  group: string
  disk: RaftState
  recovered: RaftState
}

/** Writes, kills all, reads the disks with the second reader, restarts, asks what recovery found. */
async function restartedAll(plant?: string, {onlyMetadata = false} = {}): Promise<Replica[]> {
  const nodes = await Nodes.create({program: join(root, 'dist', plant ? 'node-planted.cjs' : 'node.cjs')})
  try {
    const extra = plant ? [plant] : []
    await nodes.startAll(extra)
    await nodes.leader()
    const kafka = new Kafka({
      brokers: nodes.bootstrap,
      logLevel: logLevel.NOTHING,
      retry: {initialRetryTime: 30, retries: 20},
    })
    const admin = kafka.admin()
    await admin.connect()
    await admin.createTopics({topics: [{topic: 'orders', numPartitions: 1}], waitForLeaders: true})
    const producer = kafka.producer()
    await producer.connect()
    for (let n = 0; n < 30; n++) await producer.send({topic: 'orders', messages: [{value: `v${n}`}]})
    await producer.disconnect()
    await admin.disconnect()
    await Promise.all([1, 2, 3].map(n => nodes.end(n, 'SIGKILL')))
    const disks = [1, 2, 3].map(n => readWalNode(nodeFiles, nodes.config(n).dataDir))
    const replicas: Replica[] = []
    // Partitions may need a leader to be opened, but a node without its HardState can crash on what a leader sends.
    if (!onlyMetadata) await nodes.startAll(extra)
    for (const n of [1, 2, 3]) {
      if (onlyMetadata) expect(await nodes.start(n, extra)).not.toHaveProperty('failed')
      // A node that has lost metadata may never open its partitions.
      for (const {group, hardState, lastIndex} of disks[n - 1].filter(g => !onlyMetadata || g.group === METADATA)) {
        const found = await until(async () => (await nodes.state(n)).groups.find(g => g.group === group)?.recovery, {
          what: `n${n} recovers ${group}`,
          withinMs: 20_000,
        })
        replicas.push({
          group,
          disk: {term: hardState?.term, vote: hardState?.vote, commit: hardState?.commit, lastIndex},
          recovered: {term: found.term, vote: found.vote, commit: found.commit, lastIndex: found.lastIndex},
        })
      }
      if (onlyMetadata) await nodes.end(n, 'SIGKILL')
    }
    return replicas
  } finally {
    await nodes.remove()
  }
}

describe('planted bugs, each node started by its program path', {timeout: 60_000}, () => {
  it('the sound build recovers on every node what the second reader finds', async () => {
    const replicas = await restartedAll()
    expect(replicas.filter(({group}) => group === METADATA)).toHaveLength(3)
    for (const {group, disk, recovered} of replicas) expect(recovered, group).toEqual(disk)
  })

  it.each(['ignore-hardstate', 'guess-payload-kind'])('%s: nodes start, but lose their commit index', async plant => {
    const replicas = await restartedAll(plant, {onlyMetadata: true})
    expect(replicas.map(({recovered}) => recovered.commit)).toEqual([0, 0, 0])
    expect(Math.max(...replicas.map(({disk}) => disk.commit ?? 0))).toBeGreaterThan(0)
  })

  it('drop-newest-entries: a majority recovers only 16 entries of a longer log', async () => {
    const long = (await restartedAll('drop-newest-entries')).filter(({disk}) => (disk.lastIndex ?? 0) >= 30)
    expect(long.length).toBeGreaterThanOrEqual(2)
    for (const {recovered} of long) expect(recovered.lastIndex).toBe(16)
  })
})
