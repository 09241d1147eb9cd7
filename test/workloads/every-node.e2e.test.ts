import {once} from 'node:events'
import {describe, expect, it} from 'vitest'
import {EveryNodeLog} from '../../src/workloads/every-node/log.ts'
import {type EveryNode, NodeClients, sendToEveryNode} from '../../src/workloads/every-node/pace.ts'
import {Recorder} from '../../src/workloads/recorder.ts'

const TARGET: EveryNode = {
  nodes: () => [1, 2],
  mayLead: node => node === 1,
  oldLeader: () => undefined,
  everyMs: () => 1,
  writesAtOnce: () => 1,
  writing: () => () => undefined,
}

const noRequest = async () => undefined

describe('requests to every node', () => {
  it('do not wait for earlier ones, and reach a follower less often', async () => {
    const stop = new AbortController()
    const sent: number[] = []
    const write = async (node: number) => {
      if (sent.push(node) === 10) stop.abort()
      else await once(stop.signal, 'abort')
    }
    await sendToEveryNode(TARGET, stop.signal, {read: noRequest, readNewest: noRequest, write})
    expect(sent).toEqual([1, 2, 1, 1, 1, 1, 2, 1, 1, 1])
  })

  it('read an old leader after each acknowledged write', async () => {
    const stop = new AbortController()
    const read: number[] = []
    const readNewest = async (node: number) => void (read.push(node) === 2 && stop.abort())
    const write = async (_node: number, onAcknowledged: () => void) => onAcknowledged()
    await sendToEveryNode({...TARGET, oldLeader: () => 3}, stop.signal, {read: noRequest, readNewest, write})
    expect(read).toEqual([3, 3])
  })

  it('end with the error of one of them', async () => {
    const failing = sendToEveryNode(TARGET, new AbortController().signal, {
      read: noRequest,
      readNewest: noRequest,
      write: () => Promise.reject(new RangeError()),
    })
    await expect(failing).rejects.toThrow(RangeError)
  })

  it('use a client for one call at a time, and open a limited number for each node', async () => {
    const clients = new NodeClients(2, (node, number) => `${node}.${number}`)
    const used: string[] = []
    const use = (node: number) => clients.use(node, async client => used.push(client))
    await Promise.all([1, 1, 1, 2].map(use))
    await use(2)
    expect(used).toEqual(['1.0', '1.1', '2.0', '2.0'])
  })

  it('record which node served a read', async () => {
    const history = new Recorder(() => 0)
    const stop = new AbortController()
    const records = [{offset: 5, value: 'v'}]
    const read = async () => {
      stop.abort()
      return {records, highWatermark: 9}
    }
    const log = new EveryNodeLog({
      history,
      log: {topic: 't', partition: 0},
      from: 5,
      fetcherOf: () => ({read}),
    } as never)
    await log.run({...TARGET, writesAtOnce: () => 0}, stop.signal)
    expect(history.operations).toMatchObject([{records, highWatermark: 9, node: 1}])
  })

  it("record a node's copy up to its first end, although it grows, and without that end", async () => {
    const history = new Recorder(() => 0)
    const read = async (_log: unknown, from: number) => ({
      records: [{offset: from, value: 'v'}],
      next: from + 1,
      highWatermark: from + 2,
    })
    const fetcherOf = () => ({read, close: () => undefined})
    await new EveryNodeLog({history, log: {topic: 't', partition: 0}, from: 5, fetcherOf} as never).readCopy(1)
    expect(history.operations).toMatchObject([5, 6].map(from => ({from, result: 'ok', highWatermark: undefined})))
  })
})
