import {statSync} from 'node:fs'
import {ChronikError, EXIT} from '../../base/errors.ts'
import type {EngineOptions} from '../api.ts'
import type {Definition} from '../defined/definition.ts'
import {ABOVE, configFile, fileArgs, flagArgs, type Generation, generationOf} from './command-line.ts'
import {contract} from './contract.ts'
import {ServerMonitor} from './monitor.ts'

/** Raft messages and errors only. The other modules would print kilobytes for every write. */
const RUST_LOG = 'error,raft=info,chronik_raft=info,chronik_server::raft=info,chronik_wal::raft=info'

/** The Rust server from which the embedded broker has its framing and log messages. The user provides the program. */
export const chronikServerDefinition: Definition<'admin' | 'metrics' | 'wal'> = {
  ...contract,
  ports: ['admin', 'metrics', 'wal'],
  portLayout: {
    first: 39_092,
    step: 21,
    offsets: ABOVE,
    listenOffset: 1,
    direct: ['admin', 'metrics'],
    peerProtocol: 'http2',
  },
  accepts: ['binary'],
  defaults: env => ({binary: env.CHRONIK_SERVER}),
  async locate(options) {
    const {binary, generation} = await findServer(options)
    return `${binary}, started by ${generation === 'start' ? 'a configuration file' : 'flags (raft-cluster)'}`
  },
  config: configFile,
  env: () => ({RUST_LOG}),
  async command(node) {
    const {binary, generation} = await findServer(node.options)
    return [binary, ...(generation === 'start' ? fileArgs(node) : flagArgs(node))]
  },
  monitor: (node, process) => new ServerMonitor(node, process),
}

const GENERATIONS = new Map<string, Generation | string>()

async function findServer({binary}: EngineOptions): Promise<{binary: string; generation: Generation}> {
  const missing = (message: string): ChronikError => new ChronikError('CHRONIK_NO_SERVER', EXIT.environment, message)
  if (!binary) throw missing('No chronik-server: pass the program with --binary PATH or CHRONIK_SERVER.')
  const stat = statSync(binary, {throwIfNoEntry: false})
  if (!stat?.isFile())
    throw missing(`${binary} is not a file: --binary PATH or CHRONIK_SERVER must name a chronik-server.`)
  // Cached, so that running `--help` does not delay the monitoring of other nodes.
  const key = `${binary} ${stat.mtimeMs} ${stat.size}`
  const generation = GENERATIONS.get(key) ?? (await generationOf(binary))
  GENERATIONS.set(key, generation)
  if (generation !== 'start' && generation !== 'raft-cluster')
    throw missing(`${binary} is not a chronik-server that can be run as a cluster: ${generation}.`)
  return {binary, generation}
}
