import {randomBytes} from 'node:crypto'
import {existsSync, lstatSync, mkdirSync, readdirSync, renameSync} from 'node:fs'
import {join} from 'node:path'
import type {NodeId} from '../../../base/ids.ts'
import {syncPath} from '../../../base/io/node/sync-path.ts'
import {ASIDE} from '../faults/damage-file.ts'
import type {Journal} from '../journal.ts'
import {createNodeFolder} from './plan.ts'
import {clusterOf} from './remove.ts'
import type {ClusterSpec, SpecNode} from './spec.ts'

/** Moves the data of a stopped node to `aside`. Returns the new path; undefined if there is no data. */
export function putAside(dir: string, node: NodeId, number: number): string | undefined {
  const names = [`node${node}`, `node${node}.unsynced`].filter(name => existsSync(join(dir, name)))
  if (names.every(name => readdirSync(join(dir, name)).length === 0)) return undefined
  const aside = join(dir, ASIDE, `n${node}-${number}`)
  mkdirSync(aside, {recursive: true, mode: 0o700})
  for (const name of names) renameSync(join(dir, name), join(aside, name))
  return aside
}

/** Gives an empty data directory a new directory id, so that the other nodes refuse it. */
export function nameEmptyDisk(
  {dir, spec: {clusterId}, journal}: {dir: string; spec: ClusterSpec; journal: Journal},
  {config: {node}}: {config: {node: NodeId}},
): void {
  const dataDir = join(dir, `node${node}`)
  const there = lstatSync(dataDir, {throwIfNoEntry: false})
  if (there && (!there.isDirectory() || !isEmpty(dataDir))) return
  const directoryId = randomBytes(16).toString('hex')
  createNodeFolder(dir, clusterId, {id: node, directoryId})
  const text = `n${node} has an empty disk: its new directory id is ${directoryId}`
  journal.add('node', text, {node, data: {directoryId}})
}

/** It holds at most `node.json`, which a full disk or a crash may have left incomplete. */
function isEmpty(dataDir: string): boolean {
  const names = readdirSync(dataDir)
  return names.length === 0 || (names.length === 1 && names[0] === 'node.json' && clusterOf(dataDir) === undefined)
}

/** A new data directory for an existing node, with its identity. Durable on return. */
export function newDisk(dir: string, clusterId: string, node: Pick<SpecNode, 'id' | 'directoryId'>): void {
  createNodeFolder(dir, clusterId, node)
  syncPath(join(dir, `node${node.id}`))
  syncPath(dir)
}
