// Builds an engine file from some of the optional fields, and with something that keeps chronik from testing a claim.
import {mkdirSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import type {Address, EngineDefinition, EngineNode, KvClient, RaftState} from 'chronik/engine'
import {kv, raftServer, state} from './definition.ts'
import {disk} from './disk.ts'

/** `indexes`: the state has more than the role and the term. */
export type Field = 'state' | 'indexes' | 'isLeader' | 'disk' | 'readReplica' | 'skipsIdleTime'

export interface Variant {
  fields: readonly Field[]
  usesDsync?: boolean
  auditFile?: string
  /** The nodes connect to the proxies of their peers. Network faults need that if nothing can intercept connections. */
  usesProxies?: boolean
  /** The nodes keep their data below this directory, and not in `node.dir`. */
  dataDir?: string
  /** `ready` writes a file of this name into `node.dir`. It runs in chronik's process, which is not traced. */
  foreignFile?: string
  /** The daemon at this socket runs the servers, and a node's command is only its client. */
  daemonSocket?: string
}

type Query = Parameters<typeof state>

export function variant(options: Variant): EngineDefinition {
  const {auditFile, daemonSocket, dataDir, fields, foreignFile, usesDsync, usesProxies} = options
  const base = raftServer({}, {auditFile, usesDsync})
  const has = (field: Field): boolean => fields.includes(field)
  return {
    ...base,
    async command(node) {
      const dir = dataDir ? join(dataDir, `n${node.number}`) : node.dir
      if (dataDir) mkdirSync(dir, {recursive: true})
      const peers = usesProxies ? node.peers.map(peer => ({...peer, listen: peer.advertise})) : node.peers
      const command = await base.command({...node, dir, peers})
      return daemonSocket ? [process.execPath, './daemon-client.mjs', daemonSocket, ...command] : command
    },
    skipsIdleTime: has('skipsIdleTime'),
    workloads: {kv: has('readReplica') ? kv : withoutReadReplica},
    ...(has('state') && {state: has('indexes') ? state : roleAndTerm}),
    ...(has('isLeader') && {isLeader}),
    ...(has('disk') && {disk}),
    ...(foreignFile !== undefined && {ready: (...query: Query) => writeOnceReady(foreignFile, ...query)}),
  }
}

function withoutReadReplica(brokers: readonly Address[]): KvClient {
  const {readReplica: _, ...client} = kv(brokers)
  return client
}

async function roleAndTerm(...query: Query): Promise<RaftState> {
  const {role, term} = await state(...query)
  return {role, term}
}

async function isLeader(...query: Query): Promise<boolean> {
  return (await state(...query)).role === 'leader'
}

async function writeOnceReady(name: string, node: EngineNode, options: Query[1]): Promise<boolean> {
  await state(node, options)
  writeFileSync(join(node.dir, name), 'ready\n')
  return true
}
