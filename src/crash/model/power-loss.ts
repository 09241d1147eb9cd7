// What a power loss can leave of the changes that are not durable.

import {siteName, siteOf} from '../trace/sites.ts'
import {applyStep, changesData, type DiskHistory, grows, type Step, sharesName} from './disk-history.ts'
import type {Image} from './image.ts'
import {PAGE_BYTES} from './sparse-file.ts'

const SECTOR_BYTES = 512

/** How the last write is incomplete. */
export const TEARS = ['prefix', 'zeros', 'hole', 'torn-page'] as const

/** One choice of survivors. It names sites and not steps, so that it applies to every node. */
export type Variant = {
  /** The names that ext4 would have committed survive, although no fsync of their directory made them durable. */
  keepsCommitted?: boolean
} /** `nothing`: only the pages of a failed fsync. `data`: every write, while names and truncations survive. */ & (
  | {loses: 'everything' | 'data' | 'nothing' | (typeof TEARS)[number]}
  /**
   * `site`: the changes of one site, and those that depend on them. `write`: its first write, while later ones to the
   * file survive. `from-site`: its first change and all later ones, as when a journal is cut off.
   */
  | {loses: 'site' | 'write' | 'from-site'; site: string}
  /** As `site`, for several. */
  | {loses: 'sites'; sites: readonly string[]}
)

/** The part of a change that reaches the disk: the bytes from `from` up to `to`, and possibly the file's new length. */
export interface Remainder {
  from: number
  to: number
  keepsSize: boolean
}

/** The steps that do not survive whole. The first is the cause of the others. */
export type Loss = ReadonlyMap<Step, Remainder>

const NOTHING: Remainder = {from: 0, to: 0, keepsSize: false}

export function nameOfSite(step: Step): string {
  return siteName(siteOf(step.operation))
}

export function isTorn(remainder: Remainder): boolean {
  return remainder !== NOTHING
}

export function isCommittedName(step: Step, cut: number): boolean {
  return step.entries.length > 0 && step.committedAt < cut
}

/** `spares`: steps that survive although the variant covers them. Undefined: the variant does not apply at this cut. */
export function lossOf(
  history: DiskHistory,
  cut: number,
  variant: Variant,
  spares: (step: Step) => boolean = () => false,
): Loss | undefined {
  const unsynced = history.unsyncedAt(cut).filter(step => !(variant.keepsCommitted && isCommittedName(step, cut)))
  const candidates = unsynced.filter(step => !spares(step))
  const sites = 'site' in variant ? [variant.site] : 'sites' in variant ? variant.sites : []
  const ofSite = candidates.filter(step => sites.length > 0 && sites.includes(nameOfSite(step)))
  const whole = (steps: Step[]): Loss | undefined =>
    steps.length === 0 || steps.some(spares) ? undefined : new Map(steps.map(step => [step, NOTHING]))
  switch (variant.loses) {
    case 'nothing':
      return new Map()
    case 'everything':
      return whole(withDependants(candidates, unsynced))
    case 'data':
      return whole(candidates.filter(step => step.operation.kind === 'write'))
    case 'site':
    case 'sites':
      return whole(withDependants(ofSite, unsynced))
    case 'write':
      return whole(ofSite.slice(0, 1).filter(step => step.operation.kind === 'write'))
    case 'from-site':
      return whole(unsynced.filter(step => step.index >= (ofSite[0]?.index ?? cut)))
    default: {
      const last = history.steps[cut - 1]
      const remainder = last && changesData(last) && !spares(last) ? tear(last, variant.loses) : undefined
      return remainder && new Map([[last, remainder]])
    }
  }
}

/** Changes to one name, or to one file's data, reach the disk in order. */
function withDependants(lost: readonly Step[], unsynced: readonly Step[]): Step[] {
  const chosen = new Set(lost)
  const [files, names] = [new Set<number>(), [] as Step[]]
  return unsynced.filter(step => {
    const isData = changesData(step)
    if (!chosen.has(step) && !(isData ? files.has(step.inode) : names.some(other => sharesName(step, other))))
      return false
    if (isData) files.add(step.inode)
    else names.push(step)
    return true
  })
}

function tear(step: Step, how: (typeof TEARS)[number]): Remainder | undefined {
  const {kind, at, length} = step.operation
  if (kind !== 'write') return undefined
  if (how === 'zeros') return grows(step) ? {from: at, to: at, keepsSize: true} : undefined
  const boundary = (unit: number): number | undefined =>
    [Math.floor, Math.ceil].map(round => round((at + length / 2) / unit) * unit).find(b => b > at && b < at + length)
  const split = how === 'torn-page' ? boundary(SECTOR_BYTES) : (boundary(PAGE_BYTES) ?? boundary(SECTOR_BYTES))
  if (split === undefined) return undefined
  return how === 'hole'
    ? {from: split, to: at + length, keepsSize: true}
    : {from: at, to: split, keepsSize: how !== 'prefix'}
}

/** The disk after a power loss at the cut. */
export function imageAfter(history: DiskHistory, cut: number, loss: Loss): Image {
  const hasFailed = (step: Step): boolean => step.failedAt < cut
  const first = history.steps.findIndex(step => loss.has(step) || hasFailed(step))
  const survivors = history.steps
    .slice(first, cut)
    .filter(step => step.operation.kind === 'write' && changesData(step) && !loss.has(step) && !hasFailed(step))
  return history.imageAt(cut, (image, step) => {
    const remainder = loss.get(step) ?? (hasFailed(step) ? {...NOTHING, keepsSize: step.durableAt < cut} : undefined)
    const {kind, at, length, data} = step.operation
    if (!remainder) return applyStep(image, step)
    if (kind !== 'write' || !data) return
    // A later write takes the rest of its sector to the disk. After a failed fsync, it makes its page dirty again.
    const unit = hasFailed(step) ? PAGE_BYTES : SECTOR_BYTES
    const rewritten = survivors
      .filter(later => later.inode === step.inode && later.index > step.index)
      .map(({operation: o}) => ({from: Math.floor(o.at / unit) * unit, to: Math.ceil((o.at + o.length) / unit) * unit}))
    const file = image.file(step.inode)
    for (const range of [remainder, ...rewritten]) {
      const [from, to] = [Math.max(range.from, at), Math.min(range.to, at + length)]
      if (from < to) file.write(from, data.subarray(from - at, to - at))
    }
    if (remainder.keepsSize) file.extend(at + length)
  })
}

/**
 * Can ext4 leave this state, with its defaults data=ordered and auto_da_alloc? Its journal commits metadata in order,
 * and a file's length grows only after its data is written.
 */
export function isPossibleOnExt4(history: DiskHistory, cut: number, loss: Loss): boolean {
  const survivors = history.unsyncedAt(cut).filter(step => !loss.has(step))
  const isMetadata = (step: Step): boolean => step.operation.kind !== 'write'
  return [...loss].every(([step, {to, keepsSize}]) => {
    const later = survivors.filter(other => other.index > step.index)
    if (isMetadata(step)) return step.committedAt >= cut && !later.some(other => isMetadata(other) || grows(other))
    if (!grows(step)) return true
    const isFlushedByRename = history.steps
      .slice(step.index, cut)
      .some(other => other.inode === step.inode && other.replaces && !loss.has(other))
    const leavesZeros = keepsSize || later.some(other => other.inode === step.inode && grows(other))
    return !leavesZeros && !isFlushedByRename && to % PAGE_BYTES === 0
  })
}
