import {writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {DEFAULT_SETTINGS, type NodeConfig} from '../../src/base/contracts/node-config.ts'
import {ProcessHandle} from '../../src/cluster/supervisor/processes/process-handle.ts'
import {ProcessList} from '../../src/cluster/supervisor/processes/process-list.ts'
import {embedded} from '../../src/engines/built-in.ts'
import type {Engine} from '../../src/engines/engine.ts'

/** What a scripted node prints where a broker says that it is ready. */
export const READY = `fs.writeSync(3, JSON.stringify({ready: {pid: process.pid, incarnation: 'i', kafkaPort: 1, raftPort: 2, controlPath: 'c'}}) + '\\n')`

export function scriptedConfig(dir: string): NodeConfig {
  return {
    formatVersion: 1,
    clusterId: '0'.repeat(32),
    node: 1,
    dataDir: join(dir, 'node1'),
    kafka: {host: '127.0.0.1', port: 1},
    raft: {host: '127.0.0.1', port: 2},
    secret: 'the secret of the peers',
    controlPath: join(dir, 'n1.sock'),
    peers: [],
    voters: [1],
    readyFd: 3,
    exitOnStdinEnd: true,
    settings: DEFAULT_SETTINGS,
  }
}

/** A handle of a node whose program is this text, with `fs` imported; it ends when its standard input does. */
export function scripted(
  dir: string,
  program: string,
  o: {
    logBytesMax?: number
    graceMs?: number
    readyMs?: number
    dir?: string
    /** It is an external broker on a lossy disk. */
    isTracked?: boolean
    /** It belongs to a cluster of the crash search. */
    isTraced?: boolean
    launch?: Engine['launch']
    flooded?(bytes: number): void
  } = {},
): ProcessHandle {
  const file = join(dir, 'program.mjs')
  writeFileSync(file, `import fs from 'node:fs'\nprocess.stdin.resume().on('end', () => process.exit())\n${program}\n`)
  return new ProcessHandle(
    o.dir ?? dir,
    {...scriptedConfig(dir), ...(o.isTracked && {unsyncedDir: join(dir, 'node1.unsynced')})},
    {
      engine: {
        ...embedded,
        losePower: o.isTracked ? undefined : embedded.losePower,
        launch:
          o.launch ??
          (async (node, at) => ({...(await embedded.launch(node, at)), args: [file, join(at.dir, 'node1.conf')]})),
      },
      cluster: {dir: o.dir ?? dir, options: {}, ...(o.isTraced && {temporary: {traced: true}})},
    },
    new ProcessList(dir),
    {
      changed: () => undefined,
      group: () => undefined,
      starting: async () => undefined,
      ready: async () => undefined,
      ran: () => undefined,
      noticed: () => undefined,
      vanished: () => undefined,
      exited: () => undefined,
      flooded: bytes => o.flooded?.(bytes),
    },
    o,
  )
}
