import {expect, it} from 'vitest'
import {Journal} from '../../../../src/cluster/supervisor/journal.ts'
import {kill} from '../../../../src/cluster/supervisor/verbs/kill.ts'
import type {Cluster} from '../../../../src/cluster/supervisor/verbs/verb.ts'
import {READY, scripted} from '../../../helpers/scripted-node.ts'
import {tempDir} from '../../../helpers/temp-dir.ts'

it('a signal that does not end a node keeps no other order waiting, and is no end that was asked for', async () => {
  const dir = tempDir()
  const node = scripted(dir, `process.on('SIGHUP', () => undefined)\n${READY}`)
  await node.start()
  const cluster = {
    metadataGroup: '__raft_metadata/0',
    journal: new Journal(dir),
    chosen: async () => [node],
    leader: () => undefined,
    waitingFor: (_what: string, work: Promise<unknown>) => work,
  } as unknown as Cluster
  const order = {
    by: {name: 'the test', pid: process.pid},
    report: () => undefined,
    signal: new AbortController().signal,
  }
  const hangUp = kill.run({do: 'kill', who: {nodes: [1]}, signal: 'SIGHUP', waitMs: 100}, cluster, order)
  await expect(hangUp).rejects.toMatchObject({
    code: 'CHRONIK_LIVES_ON',
    message: expect.stringMatching(/n1.*SIGHUP.*100 ms/),
  })
  if (node.id) process.kill(node.id.pid, 'SIGKILL')
  await node.exited
  expect(node.state).toBe('CRASHED')
})

it('a power loss that is refused resumes the nodes that were stopped for it', async () => {
  const calls: string[] = []
  const node = {
    config: {node: 1, dataDir: tempDir(), unsyncedDir: tempDir()},
    stopForKill() {
      calls.push('stop')
      return () => calls.push('resume')
    },
  }
  const cluster = {spec: {disk: 'lossy', engine: 'etcd'}, chosen: async () => [node]} as unknown as Cluster
  const refused = kill.run({do: 'kill', who: {nodes: [1]}, powerLoss: true}, cluster, {} as never)
  await expect(refused).rejects.toMatchObject({code: 'CHRONIK_NOT_APPLICABLE'})
  expect(calls).toEqual(['stop', 'resume'])
})
