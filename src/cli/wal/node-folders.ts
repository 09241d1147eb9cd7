// A folder with the directories of several nodes.
import {readdirSync} from 'node:fs'
import {join, relative} from 'node:path'
import {systemCode} from '../../base/errors.ts'
import {fileTreeOf} from '../../base/io/node/file-tree.ts'
import {isWithin, withoutAliases} from '../../base/io/node/linked-files.ts'
import {directoriesIn} from '../../base/io/node/live-files.ts'
import type {Absent} from '../../engines/disk/results.ts'
import {isCopyOf} from '../../engines/remedies/script.ts'
import type {Target} from './targets.ts'

/** A volume often has the data in a subdirectory, such as `var/lib/etcd`. */
const DEPTH_MAX = 4
/** Limits the search of a folder that has no node. */
const DIRECTORIES_MAX = 500

export interface NodeFolder {
  nodes: Target[]
  /**
   * Subdirectories that may be nodes which have lost their files: those that are empty, that cannot be read, or that
   * are named like the nodes, such as `node3` beside `node1` and `node2`.
   */
  absent: Absent[]
}

/** Returns undefined if the folder is a single node, is a part of a node, or contains no node. */
export function nodesIn(folder: Target, isNode: (path: string) => boolean): NodeFolder | undefined {
  const children = childrenOf(folder)
  if (isNode(folder.path)) {
    // Erlang nodes can share a base directory, in which each has a directory with its name.
    const named = children.filter(({name, path}) => /@[^/]+$/.test(name) && isNode(path))
    return named.length > 1 ? {nodes: named, absent: []} : undefined
  }
  let left = DIRECTORIES_MAX
  const search = (target: Target, depth: number): Target[] => {
    if (left-- <= 0) return []
    if (isNode(target.path)) return [target]
    return depth < DEPTH_MAX ? childrenOf(target).flatMap(child => search(child, depth + 1)) : []
  }
  // A cluster keeps the old files of repaired and replaced nodes there.
  const isCopy = ({path}: Target): boolean => children.some(sibling => isCopyOf(path, sibling.path))
  const searched = children.filter(child => !child.name.endsWith('/aside') && !isCopy(child))
  const found = searched.map(child => search(child, 1))
  // A search that was cut short must not pass for one that has found every node.
  if (found.flat().length === 0 || left < 0) return undefined
  const shapes = new Set(searched.filter((_, i) => found[i].length > 0).map(shapeOf))
  const absent = searched.filter(
    (child, i) => found[i].length === 0 && (shapes.has(shapeOf(child)) || isEmpty(child.path)),
  )
  // A link such as `latest` must not count as another replica.
  const places = withoutAliases(found.flat().map(({path}) => path))
  const nodes = found.flat().filter(({path}) => places.includes(path))
  const unreadable = unreadableBeside(nodes, folder)
  const readable = absent.filter(child => !unreadable.some(({path}) => path === child.path))
  return {nodes, absent: [...readable.map(withoutLog), ...unreadable]}
}

/** A directory that cannot be read may be another node, or the rest of a node that was found only in part. */
function unreadableBeside(nodes: readonly Target[], folder: Target): Absent[] {
  return fileTreeOf(folder.path)
    .unreadable.filter(({path}) => !nodes.some(node => isWithin(path, node.path)))
    .map(({path}) => ({...childOf(folder, relative(folder.path, path)), why: 'cannot be read'}))
}

export function withoutLog({name, node, path}: Target): Absent {
  return {name, node, path, why: isEmpty(path) ? 'is empty' : 'has no log'}
}

/** Says whether the path is a directory without a file at any depth. */
export function isEmpty(path: string): boolean {
  try {
    const entries = readdirSync(path, {withFileTypes: true}).filter(({name}) => name !== 'lost+found')
    return entries.every(entry => entry.isDirectory() && isEmpty(join(path, entry.name)))
  } catch (error) {
    if (systemCode(error)) return false
    throw error
  }
}

function childOf({name, path}: Target, child: string): Target {
  return {name: `${name.replace(/\/+$/, '')}/${child}`, path: join(path, child)}
}

function childrenOf(folder: Target): Target[] {
  try {
    const names = directoriesIn(folder.path).filter(child => child !== 'lost+found' && !child.startsWith('.'))
    return names.map(name => childOf(folder, name))
  } catch (error) {
    if (systemCode(error)) return []
    throw error
  }
}

function shapeOf({name}: Target): string {
  return name.replace(/\d+/g, '#')
}
