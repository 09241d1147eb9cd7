// Finds the reader for the disks of a cluster, or for files that a user names.
import {DEFAULT_METADATA_GROUP, type EnginePorts} from '../base/contracts/engine.ts'
import {systemCode} from '../base/errors.ts'
import type {NodeId} from '../base/ids.ts'
import type {BrokerId} from './api.ts'
import {numberOf} from './defined/node.ts'
import {decodedWith} from './disk/decoded.ts'
import {detectingReader} from './disk/detecting-reader.ts'
import type {DiskReader, Naming} from './disk/reader.ts'
import type {Engine} from './engine.ts'
import {ATTACHED, contractOf, ENGINES, type EngineRef, engineOf} from './index.ts'
import {READER_NAMES, READERS} from './readers.ts'

/** A node of a cluster's specification, or of its snapshot. */
type NodePort = {id: NodeId} & ({kafkaPort: number} | {kafka: {port: number}})

const WITHOUT_ENGINE: Naming = {metadataGroup: DEFAULT_METADATA_GROUP, nodeOf: () => undefined}

export type ClusterRef = EngineRef & {nodes?: readonly NodePort[]}

/** The reader for the nodes of a cluster. Undefined if its engine has none. */
export async function clusterReader(ref: ClusterRef): Promise<DiskReader | undefined> {
  return ref.engine === ATTACHED ? detectingReader(contractOf(ref).metadataGroup) : engineReader(ref)
}

/** The reader that the engine's definition names. It does not load an engine file that has none. */
export async function engineReader(ref: ClusterRef): Promise<DiskReader | undefined> {
  if (ref.engine === ATTACHED || contractOf(ref).lacks?.['disk-reader']) return undefined
  return diskReaderOf(await engineOf(ref), ref.nodes)
}

/** Undefined if the engine has no `disk`. With `nodes`, a vote may name a node by one of its addresses. */
export function diskReaderOf(
  engine: Pick<Engine, 'definition' | 'contract' | 'ports'>,
  nodes: readonly NodePort[] = [],
): DiskReader | undefined {
  const {definition, contract, ports} = engine
  if (!definition?.disk) return undefined
  const {disk} = definition
  const create = typeof disk === 'string' ? READERS[disk] : decodedWith(disk)
  const nodeOf = (id: BrokerId): NodeId | undefined => numberOf(definition, id) ?? nodeAt(id, nodes, ports)
  return create({metadataGroup: contract.metadataGroup, nodeOf})
}

/** The name of the built-in reader that recognises a path. */
export function formatAt(path: string): string | undefined {
  return READER_NAMES.find(name => builtInReader(name).recognises(path))
}

/** The name of the built-in reader for which a path is the whole directory of one node. */
export function formatOfNode(path: string): string | undefined {
  return READER_NAMES.find(name => isNode(builtInReader(name), path))
}

export function isNode(reader: DiskReader, path: string): boolean {
  try {
    return (reader.isNode ?? reader.recognises)(path)
  } catch (error) {
    // The commands report the files that cannot be read.
    if (systemCode(error)) return false
    throw error
  }
}

/** It names logs and nodes as the built-in engine with that reader does, if there is one. */
export function builtInReader(name: string): DiskReader {
  const engine = ENGINES.find(({definition}) => definition?.disk === name)
  return (engine && diskReaderOf(engine)) ?? READERS[name](WITHOUT_ENGINE)
}

function nodeAt(address: BrokerId, nodes: readonly NodePort[], {raftOffset, more}: EnginePorts): NodeId | undefined {
  const port = Number(/:(\d+)$/.exec(String(address))?.[1])
  const clientPortOf = (node: NodePort): number => ('kafka' in node ? node.kafka.port : node.kafkaPort)
  return nodes.find(node => [0, raftOffset, ...more].includes(port - clientPortOf(node)))?.id
}
