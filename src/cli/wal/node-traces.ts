import {offers} from '../../base/contracts/capabilities.ts'
import {ChronikError, EXIT, UsageError} from '../../base/errors.ts'
import type {NodeId} from '../../base/ids.ts'
import {nodeNames} from '../../base/node-names.ts'
import type {ClusterSpec} from '../../cluster/supervisor/files/spec.ts'
import {unsyncedDirOf} from '../../cluster/supervisor/files/spec.ts'
import {TraceControl} from '../../disk/tracer/control.ts'
import {ATTACHED, contractOf, lossyClusterCommand} from '../../engines/index.ts'
import {nodeOf} from '../nodes.ts'

export interface NodeTrace {
  node: NodeId
  trace: TraceControl
}

/** Does the cluster record the file operations of its nodes? */
export function isTraced(spec: ClusterSpec): boolean {
  return spec.disk === 'lossy' && !offers(contractOf(spec), 'simulated-disk')
}

/** The traces of the nodes that the arguments name, or of all nodes. The nodes need not be running. */
export function nodeTraces(
  {dir, spec}: {dir: string; spec: ClusterSpec},
  words: readonly string[],
  command: string,
): NodeTrace[] {
  if (!isTraced(spec)) throw notTraced(spec)
  const all = spec.nodes.map(({id}) => id)
  const nodes = words.length === 0 ? all : [...new Set(words.map(word => nodeOf(word, command)))]
  const unknown = nodes.find(node => !all.includes(node))
  if (unknown !== undefined) throw new UsageError(`No node n${unknown}: ${spec.name} has ${nodeNames(all)}.`)
  return nodes.map(node => ({node, trace: new TraceControl(unsyncedDirOf(dir, node))}))
}

function notTraced(spec: ClusterSpec): ChronikError {
  if (offers(contractOf(spec), 'simulated-disk')) {
    const message = `The engine ${spec.engine} simulates its disk, so its file operations are not traced.`
    return new ChronikError('CHRONIK_NOT_APPLICABLE', EXIT.labState, message, {next: 'chronik wal dump'})
  }
  const message = `${spec.name} has plain disks, so its file operations are not traced.`
  const next = spec.engine === ATTACHED ? 'chronik cluster attach --help' : lossyClusterCommand(spec)
  return new ChronikError('CHRONIK_PLAIN_DISK', EXIT.labState, message, {next})
}
