// What a power loss can leave of the changes that are not durable.

import type {SiteChange} from '../../../base/contracts/crash-search.ts'
import type {FileSystemModel} from '../../../base/contracts/power-loss.ts'
import {type Change, keptAlone, lostAlone} from './changes.ts'
import type {DiskHistory} from './disk-history.ts'
import type {Inode} from './image.ts'
import {
  allowedLoss,
  type Loss,
  losableOrInProgress,
  losableSteps,
  NOTHING,
  ONLY_LAST_BLOCK,
  ONLY_LENGTH,
  type Remainder,
} from './loss.ts'
import {PAGE_BYTES, SECTOR_BYTES} from './sparse-file.ts'
import {changesData, grows, isWrite, type Step, truncatesIntoBlock} from './step.ts'

export {imageAfter} from './image-after.ts'
export {fileSystemsOf, isTorn, type Loss, persistedAt, type Remainder, restrictLoss} from './loss.ts'

/** The ways in which the last write can be incomplete. */
export const TEARS = ['prefix', 'zeros', 'hole', 'torn-page'] as const

/**
 * One choice of survivors. It names sites and not steps, so that it applies to every node. The plan has `everything`,
 * `one` and `others`. The rest serve diagnoses and regression tests.
 */
export type Variant = {fileSystem: FileSystemModel} & (
  | SingleChange
  | {loses: 'everything' | (typeof TEARS)[number]}
  /**
   * `nothing`: only the pages of a failed fsync. `data`: every write, while names and truncations survive.
   * `zeroed`: the lengths survive too, so that appended data reads as zeros.
   */
  | {loses: 'nothing' | 'data' | 'zeroed'}
  /**
   * `site`: the changes of one site, and those that depend on them. `write`: its first write, while later ones to the
   * file survive; or its first truncation, while the file's last block is written.
   * `from-site`: its first change and all later ones, as when a journal is cut off.
   */
  | {loses: 'site' | 'write' | 'from-site'; site: string}
)

/** `one`: this change is lost alone. `others`: it is kept alone. */
type SingleChange = {loses: 'one' | 'others'} & SiteChange

/** Does the power fail during the last write? */
export function isTear(variant: Variant): boolean {
  return 'nth' in variant ? variant.isInProgress === true : TEARS.some(how => how === variant.loses)
}

/** Names a change by its site, for a crash at the cut. */
export function siteChangeOf({steps}: DiskHistory, cut: number, {step, part}: Change): SiteChange {
  let nth = 0
  for (let index = step.index + 1; index < cut; index++) if (steps[index].site === step.site) nth++
  return {site: step.site, nth, part}
}

export function nameOfSite(step: Step): string {
  return step.site
}

/** The loss nearest to the variant that its file system allows. Undefined: the variant loses nothing at this cut. */
export function lossOf(history: DiskHistory, cut: number, variant: Variant): Loss | undefined {
  const {loses, fileSystem} = variant
  if (loses === 'nothing') return new Map()
  if ('nth' in variant) return lossOfChange(history, cut, variant)
  const losable = isTear(variant)
    ? history.steps.slice(Math.max(0, cut - 1), cut).filter(isWrite)
    : losableSteps(history, cut, fileSystem)
  const loss = allowedLoss(history, cut, fileSystem, losable, chooserOf(variant, losable))
  return loss.size > 0 || (loses === 'everything' && history.failedWritesAt(cut).length > 0) ? loss : undefined
}

function lossOfChange(history: DiskHistory, cut: number, variant: Variant & SingleChange): Loss | undefined {
  const {loses, site, nth, part, isInProgress, fileSystem} = variant
  const losable = (isInProgress ? losableOrInProgress : losableSteps)(history, cut, fileSystem, () => false)
  let later = nth
  const step = history.steps.findLast(one => one.index < cut && one.site === site && later-- === 0)
  if (!step || !losable.includes(step)) return undefined
  const loss = (loses === 'one' ? lostAlone : keptAlone)({history, cut, fileSystem, losable}, {step, part})
  return loss.size > 0 ? loss : undefined
}

/** What the variant leaves of each step. Undefined: all of it. */
function chooserOf(
  variant: Exclude<Variant, SingleChange>,
  losable: readonly Step[],
): (step: Step) => Remainder | undefined {
  const losing = (test: (step: Step) => boolean) => (step: Step) => (test(step) ? NOTHING : undefined)
  switch (variant.loses) {
    case 'nothing':
      return () => undefined
    case 'everything':
      return () => NOTHING
    case 'data':
      return losing(isWrite)
    case 'zeroed':
      return step => (grows(step) ? ONLY_LENGTH : isWrite(step) ? NOTHING : undefined)
    case 'site':
      return losing(ofSiteOrLaterInFile(variant.site))
    case 'write':
    case 'from-site': {
      const first = losable.find(step => nameOfSite(step) === variant.site)?.index ?? Infinity
      if (variant.loses === 'from-site') return losing(step => step.index >= first)
      return step => {
        if (step.index !== first) return undefined
        return isWrite(step) ? NOTHING : truncatesIntoBlock(step) ? ONLY_LAST_BLOCK : undefined
      }
    }
    default: {
      const how = variant.loses
      return step => tear(step, how)
    }
  }
}

/** The test must get the steps in order. A later resize survives a lost write, so that the journal does too. */
function ofSiteOrLaterInFile(site: string): (step: Step) => boolean {
  const files = new Set<Inode>()
  return step => {
    if (isWrite(step) && files.has(step.inode)) return true
    if (step.site !== site) return false
    if (changesData(step)) files.add(step.inode)
    return true
  }
}

function tear(step: Step, how: (typeof TEARS)[number]): Remainder | undefined {
  const {at, length} = step.operation
  if (how === 'zeros') return grows(step) ? {from: at, to: at, keepsSize: true} : undefined
  const boundary = (unit: number): number | undefined =>
    [Math.floor, Math.ceil].map(round => round((at + length / 2) / unit) * unit).find(b => b > at && b < at + length)
  const split = how === 'torn-page' ? boundary(SECTOR_BYTES) : (boundary(PAGE_BYTES) ?? boundary(SECTOR_BYTES))
  if (split === undefined) return undefined
  return how === 'hole'
    ? {from: split, to: at + length, keepsSize: true}
    : {from: at, to: split, keepsSize: how !== 'prefix'}
}
