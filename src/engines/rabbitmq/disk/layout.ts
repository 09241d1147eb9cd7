// A node has two Ra systems, `coordination/NODE` and `quorum/NODE`. Each has a WAL, and a directory for each member.
import {closeSync, openSync, readSync} from 'node:fs'
import {basename, dirname, join} from 'node:path'
import {directoriesIn, filesIn} from '../../../base/io/node/live-files.ts'
import {WAL_MAGIC} from './wal.ts'

export const HARD_STATES = 'meta.dets'
export const NAMES = 'names.dets'
export type TableName = typeof HARD_STATES | typeof NAMES
/** Older releases pad these numbers to 8 digits. A stream's segments have 20. */
export const WAL_NAME = /^(\d{8}|\d{16})\.wal$/
export const SEGMENT_NAME = /^(\d{8}|\d{16})\.segment$/

const SYSTEM_KINDS = /^(coordination|quorum)$/
/** The directories between RabbitMQ's home directory and a Ra system. */
const ON_THE_WAY = /^(rabbitmq|mnesia|coordination|quorum|.+@.+)$/

export interface Layout {
  systems: string[]
  /** The node's data directory, unless only a part of it was named. */
  nodeDir?: string
}

/** `dir`: a Ra system, or any directory above it. Undefined also if it holds several nodes. */
export function layoutOf(dir: string): Layout | undefined {
  const systems = systemsIn(dir)
  const nodeDirs = new Set(systems.map(nodeDirOf))
  if (nodeDirs.size !== 1) return undefined
  const [nodeDir] = nodeDirs
  return {
    systems,
    nodeDir: `${nodeDir}/`.startsWith(join(dir, '/')) && !systems.includes(nodeDir) ? nodeDir : undefined,
  }
}

export function isSystem(dir: string): boolean {
  const hasTable = filesIn(dir).some(name => name === HARD_STATES || name === NAMES)
  return hasTable || filesNamed(dir, WAL_NAME).some(file => isOfNode(file) || magicOf(file) === WAL_MAGIC)
}

/** Other programs name their files alike, so a damaged one is recognised only in its place. */
export function isOfNode(file: string): boolean {
  return /\/(coordination|quorum)\/[^/]+@[^/]+\//.test(file)
}

export function magicOf(file: string): string {
  const head = Buffer.alloc(WAL_MAGIC.length)
  const descriptor = openSync(file, 'r')
  try {
    return head.toString('latin1', 0, readSync(descriptor, head))
  } finally {
    closeSync(descriptor)
  }
}

/** False for files that were picked from one. Ra writes the marker at its first start. */
export function isWholeSystem(system: string): boolean {
  const kinds = directoriesIn(nodeDirOf(system)).filter(name => SYSTEM_KINDS.test(name))
  return kinds.length > 1 || filesIn(system).includes('segment_name_upgrade_marker')
}

/** Khepri and the stream coordinator are the members of this system. */
export function isCoordination(system: string): boolean {
  return basename(dirname(system)) === 'coordination'
}

export function filesNamed(dir: string, pattern: RegExp): string[] {
  return filesIn(dir).flatMap(name => (pattern.test(name) ? join(dir, name) : []))
}

function systemsIn(dir: string): string[] {
  if (isSystem(dir)) return [dir]
  return directoriesIn(dir).flatMap(name => (ON_THE_WAY.test(name) ? systemsIn(join(dir, name)) : []))
}

function nodeDirOf(system: string): string {
  return SYSTEM_KINDS.test(basename(dirname(system))) ? dirname(dirname(system)) : system
}
