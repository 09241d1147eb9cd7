import {existsSync, realpathSync, statSync} from 'node:fs'
import {resolve} from 'node:path'
import {ChronikError, EXIT, UsageError} from '../../base/errors.ts'
import type {NodeId} from '../../base/ids.ts'
import {nodeFiles} from '../../base/io/node/read-only-files.ts'
import {nodeNames} from '../../base/node-names.ts'
import {shellWord} from '../../base/shell-word.ts'
import {dataDirOf} from '../../cluster/supervisor/attached/attached.ts'
import {readSpecFile, specPath} from '../../cluster/supervisor/files/spec.ts'
import type {Absent} from '../../engines/disk/results.ts'
import {sanitise} from '../render/sanitise.ts'

/** A `NODE` or `PATH` argument. */
export interface Target {
  /** For messages. */
  name: string
  node?: NodeId
  /** An existing file or directory. */
  path: string
  /** The user has named this very node or path, and not its cluster or a folder of several nodes. */
  isTyped?: boolean
}

/** `1`, `n1` and `node1` are the same node. */
const NODE_ARGUMENT = /^(?:node|n)?([1-9]\d{0,3})$/

export function isNodeArgument(arg: string): boolean {
  return NODE_ARGUMENT.test(arg)
}

/** Resolves the arguments. Without any, the targets are all nodes of the cluster in `dir`. */
export function targetsOf(args: readonly string[], {cluster, dir}: {cluster: string; dir: string}): Target[] {
  const nodes = nodeDirs(dir)
  if (args.length === 0 && nodes.size === 0)
    throw new ChronikError('CHRONIK_NO_CLUSTER', EXIT.labState, `No cluster ${cluster} in ${sanitise(dir)}.`, {
      next: 'chronik cluster up',
    })
  const isTyped = args.length > 0
  return (isTyped ? args : [...nodes.keys()].map(String)).map(arg => {
    const match = NODE_ARGUMENT.exec(arg)
    if (!match) return {name: arg, path: existingPath(arg), isTyped}
    const node = Number(match[1])
    const path = nodes.get(node)
    if (path !== undefined) return {name: `n${node}`, node, path, isTyped}
    // Copies of volumes are often named like nodes.
    if (nodeFiles.stat(resolve(arg))) return {name: arg, path: existingPath(arg), isTyped}
    throw noNode(cluster, node, [...nodes.keys()])
  })
}

/** Refuses an argument that is both a node of the cluster and something else in the current directory. */
export function requireUnambiguous(args: readonly string[], {cluster, dir}: {cluster: string; dir: string}): void {
  const exists = (name: string): boolean => nodeFiles.stat(resolve(name)) !== undefined
  for (const arg of args.filter(exists)) {
    const node = Number(NODE_ARGUMENT.exec(arg)?.[1])
    const path = node ? nodeDirs(dir).get(node) : undefined
    if (path === undefined || (existsSync(arg) && realpathSync(arg) === realpathSync(path))) continue
    const other = [`n${node}`, `node${node}`, `${node}`].find(name => !exists(name)) ?? shellWord(path)
    throw new UsageError(
      sanitise(
        `"${arg}" is both a path here and a node of the cluster ${cluster}. Write ./${arg} for the path, or ${other} for the node.`,
      ),
    )
  }
}

function existingPath(arg: string): string {
  const path = resolve(arg)
  const stat = nodeFiles.stat(path)
  if (!stat) {
    if (!/[/.]/.test(arg)) throw new UsageError(`"${sanitise(arg)}" is neither a node nor a path.`)
    throw new UsageError(`No such file or directory: ${sanitise(arg)}`)
  }
  if (stat.kind !== 'other') return path
  // A directory may be named through a link (runs/latest). No other link is followed.
  if (statSync(path, {throwIfNoEntry: false})?.isDirectory()) return realpathSync(path)
  throw new UsageError(`${sanitise(arg)} is neither a regular file nor a directory.`)
}

export function noLog(owner: string, log: string | undefined): ChronikError {
  const message = sanitise(`${owner} has no log${log ? ` of ${log}` : ''}.`)
  return new ChronikError('CHRONIK_NO_WAL', EXIT.labState, message, {next: 'chronik topic ls'})
}

function noNode(cluster: string, node: NodeId, nodes: readonly NodeId[]): ChronikError {
  if (nodes.length > 0) return new UsageError(`No node n${node}: ${cluster} has ${nodeNames(nodes)}.`)
  return new ChronikError('CHRONIK_NO_CLUSTER', EXIT.labState, `No cluster ${cluster}, so no n${node}.`, {
    next: 'chronik cluster up',
  })
}

/** The nodes of a cluster that chronik has started whose directories are gone. */
export function missingNodes(clusterDir: string): Absent[] {
  const spec = readSpecFile(specPath(clusterDir))
  const found = nodeDirs(clusterDir)
  const nodes = spec && !spec.engineOptions?.attached ? spec.nodes.filter(({id}) => !found.has(id)) : []
  return nodes.map(({id}) => ({name: `n${id}`, node: id, path: dataDirOf(clusterDir, spec, id), why: 'is missing'}))
}

/** The data directory of each node whose files are on this machine, running or not. */
export function nodeDirs(clusterDir: string): Map<NodeId, string> {
  const spec = readSpecFile(specPath(clusterDir))
  // The files of an attached cluster may be anywhere.
  const ids = spec?.engineOptions?.attached
    ? spec.nodes.map(n => n.id)
    : nodeFiles.list(clusterDir).flatMap(name => {
        const id = /^node([1-9]\d{0,3})$/.exec(name)?.[1]
        return id === undefined ? [] : [Number(id)]
      })
  return new Map(
    ids
      .map((node): [NodeId, string] => [node, dataDirOf(clusterDir, spec, node)])
      .filter(([, dir]) => nodeFiles.stat(dir)?.kind === 'directory')
      .sort(([a], [b]) => a - b),
  )
}
