import {type BigIntStats, linkSync, lstatSync, mkdirSync, readdirSync, readlinkSync, rmSync, symlinkSync} from 'node:fs'
import {join} from 'node:path'
import type {NodeId} from '../../base/ids.ts'
import {realWallMs} from '../../base/io/node/real-time.ts'
import {copySparse} from '../../disk/copy-sparse.ts'
import {segmentNumbers} from '../../engines/wal/segments.ts'

/** A write this soon before a copy may have the same timestamp as one after it. */
const TIMES_APART_MS = 1_000

/** A file's size and times when it was copied, and its copy. */
interface Known {
  stat: BigIntStats
  copy: string
}

/**
 * Copies of the nodes' data directories in a run folder. An unchanged file is a hard link to its previous copy, and a
 * sealed segment is a hard link to the original. The first copy of n2 is `nodes/n2`, later ones `nodes/n2-2`,
 * `nodes/n2-3`.
 */
export class Copies {
  readonly #runDir: string
  readonly #linksSealed: boolean
  readonly #known = new Map<NodeId, Map<string, Known>>()
  readonly #taken = new Map<NodeId, number>()
  /** The copies that no verdict cites yet, by node; newest last. */
  readonly #made = new Map<NodeId, string[]>()

  /** `linksSealed`: the lab does not damage these files. */
  constructor(runDir: string, o: {linksSealed: boolean}) {
    this.#runDir = runDir
    this.#linksSealed = o.linksSealed
  }

  /** Returns the copy's folder, relative to the run folder: the next free one, or `name`. */
  take(node: NodeId, dataDir: string, name = this.#nextName(node)): string {
    const before = this.#known.get(node) ?? new Map<string, Known>()
    const now = new Map<string, Known>()
    this.#folder({dataDir, copy: join(this.#runDir, name), at: '', before, now})
    this.#known.set(node, now)
    this.#made.set(node, [...(this.#made.get(node) ?? []), name])
    return name
  }

  /** After a step that passed, only the newest copy of each node is kept. */
  stepOver(o: {passed: boolean}): void {
    for (const [node, names] of this.#made) {
      if (!o.passed) this.#made.delete(node)
      for (const name of o.passed ? names.splice(0, names.length - 1) : [])
        rmSync(join(this.#runDir, name), {recursive: true, force: true})
    }
  }

  #folder(o: {dataDir: string; copy: string; at: string; before: Map<string, Known>; now: Map<string, Known>}): void {
    const from = join(o.dataDir, o.at)
    mkdirSync(join(o.copy, o.at), {recursive: true, mode: 0o700})
    const entries = readdirSync(from, {withFileTypes: true})
    const sealed = this.#linksSealed ? sealedSegments(entries.map(e => e.name)) : new Set<string>()
    for (const entry of entries) {
      const at = join(o.at, entry.name)
      const [source, target] = [join(o.dataDir, at), join(o.copy, at)]
      if (entry.isDirectory()) this.#folder({...o, at})
      // Symbolic links are copied, not followed. Sockets and pipes are skipped.
      else if (entry.isSymbolicLink()) symlinkSync(readlinkSync(source), target)
      else if (entry.isFile()) {
        const copied = copyFile(source, target, o.before.get(at), sealed.has(entry.name))
        if (copied) o.now.set(at, copied)
      }
    }
  }

  /** A name is never reused, because evidence refers to copies by name. */
  #nextName(node: NodeId): string {
    const n = (this.#taken.get(node) ?? 0) + 1
    this.#taken.set(node, n)
    return join('nodes', n === 1 ? `n${node}` : `n${node}-${n}`)
  }
}

/** Undefined: a running node deleted the file meanwhile. */
function copyFile(source: string, target: string, before: Known | undefined, sealed: boolean): Known | undefined {
  const stat = lstatSync(source, {bigint: true, throwIfNoEntry: false})
  if (!stat) return undefined
  if (before && unchanged(before.stat, stat) && linked(before.copy, target)) return {stat, copy: target}
  if (sealed && linked(source, target)) return {stat: lstatSync(source, {bigint: true}), copy: target}
  try {
    copySparse(source, target)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined
    throw error
  }
  return realWallMs() - Number(stat.ctimeMs) > TIMES_APART_MS ? {stat, copy: target} : undefined
}

function unchanged(a: BigIntStats, b: BigIntStats): boolean {
  return a.ino === b.ino && a.dev === b.dev && a.size === b.size && a.mtimeNs === b.mtimeNs && a.ctimeNs === b.ctimeNs
}

/** Creates a hard link. False if the file system does not allow that. */
function linked(file: string, name: string): boolean {
  try {
    linkSync(file, name)
    return true
  } catch {
    return false
  }
}

/** The segments that have at least two successors. A roll writes to the last two. */
function sealedSegments(names: readonly string[]): Set<string> {
  const numbers = new Map<number, number[]>()
  for (const name of names) {
    const of = segmentNumbers(name)
    if (of) numbers.set(of.partition, [...(numbers.get(of.partition) ?? []), of.number])
  }
  return new Set(
    names.filter(name => {
      const of = segmentNumbers(name)
      return of !== undefined && (numbers.get(of.partition) ?? []).filter(n => n > of.number).length >= 2
    }),
  )
}
