import {closeSync, mkdirSync, openSync, readSync, statSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {ChronikError, EXIT} from '../../base/errors.ts'
import type {EngineOptions} from '../../contracts/engine.ts'
import type {Engine} from '../engine.ts'
import {keepsUnsynced} from '../preloaded.ts'
import {ServerAttendance} from './attendance.ts'
import {ABOVE, configFile, dataOf, fileArgs, flagArgs, type Generation, generationOf} from './command-line.ts'
import {contract} from './contract.ts'

/** What its Raft does, and errors. The other modules would print kilobytes for every write. */
const RUST_LOG = 'error,raft=info,chronik_raft=info,chronik_server::raft=info,chronik_wal::raft=info'

/** The Rust server that chronik's framing and log phrases come from. The user provides the program. */
export const chronikServer: Engine = {
  name: 'chronik-server',
  contract,
  ports: {
    kafka: 39_092,
    raftOffset: ABOVE.raft,
    step: 21,
    more: [ABOVE.admin, ABOVE.metrics, ABOVE.wal, ...[0, ABOVE.wal, ABOVE.raft].map(door => door + ABOVE.door)],
    doors: {listensAbove: ABOVE.door, raftSpeaks: 'http2', more: [ABOVE.wal]},
  },
  async availability(options) {
    try {
      const {binary, generation} = await findServer(options)
      const found = `${binary}, started by ${generation === 'start' ? 'a configuration file' : 'flags (raft-cluster)'}`
      return {name: 'chronik-server', available: true, found, missing: ''}
    } catch (error) {
      return {name: 'chronik-server', available: false, found: '', missing: (error as Error).message}
    }
  },
  prepare: node => void mkdirSync(dataOf(node), {recursive: true, mode: 0o700}),
  async launch(node, {dir, options}) {
    const {binary, generation} = await findServer(options)
    const how = {command: binary, env: {RUST_LOG}, guarded: true, launcher: isScript(binary)}
    if (generation === 'raft-cluster') return keepsUnsynced(node, {...how, args: flagArgs(node)})
    const file = join(dir, `node${node.node}.conf`)
    writeFileSync(file, configFile(node), {mode: 0o600})
    return keepsUnsynced(node, {...how, args: fileArgs(node, file)})
  },
  attend: (node, life) => new ServerAttendance(node, life),
}

const GENERATIONS = new Map<string, Generation | string>()

async function findServer({binary}: EngineOptions): Promise<{binary: string; generation: Generation}> {
  const missing = (message: string): ChronikError => new ChronikError('CHRONIK_NO_SERVER', EXIT.environment, message)
  if (!binary) throw missing('No chronik-server: the program is yours, and given by --binary PATH or CHRONIK_SERVER.')
  const stat = statSync(binary, {throwIfNoEntry: false})
  if (!stat?.isFile()) throw missing(`${binary} is not a file: --binary PATH or CHRONIK_SERVER names a chronik-server.`)
  // Asked once for each file, because other nodes are being watched while one is started.
  const key = `${binary} ${stat.mtimeMs} ${stat.size}`
  const generation = GENERATIONS.get(key) ?? (await generationOf(binary))
  GENERATIONS.set(key, generation)
  if (generation !== 'start' && generation !== 'raft-cluster')
    throw missing(`${binary} is not a chronik-server that can be run as a cluster: ${generation}.`)
  return {binary, generation}
}

/** A script may start the server as its child or be replaced by it, and nobody knows which. */
function isScript(binary: string): boolean {
  const fd = openSync(binary, 'r')
  try {
    const head = Buffer.alloc(2)
    readSync(fd, head, 0, 2, 0)
    return head.toString('latin1') === '#!'
  } finally {
    closeSync(fd)
  }
}
