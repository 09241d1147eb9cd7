import fc from 'fast-check'
import {expect} from 'vitest'
import {FILE_SYSTEM_MODELS, type FileSystemModel} from '../../../../src/base/contracts/power-loss.ts'
import type {DiskHistory} from '../../../../src/disk/power-loss/states/disk-history.ts'
import type {Image} from '../../../../src/disk/power-loss/states/image.ts'
import {imageAfter} from '../../../../src/disk/power-loss/states/image-after.ts'
import {
  allowedLoss,
  fileSystemsOf,
  type Loss,
  losableSteps,
  NOTHING,
  ONLY_LENGTH,
  type Remainder,
  withoutRange,
} from '../../../../src/disk/power-loss/states/loss.ts'
import {grows, isWrite, type Step} from '../../../../src/disk/power-loss/states/step.ts'
import {COMMAND_PLAN} from '../../../../src/search/crash/plan/command-plan.ts'
import {stateOf} from '../../../../src/search/crash/plan/task.ts'
import {cutOf, Timeline} from '../../../../src/search/crash/trace/timeline.ts'
import {durable, historyOf, plansOf} from '../trace.ts'

export const [SECTOR, PAGE] = [512, 4_096]
export const SETUP = durable('old', `o*${3 * PAGE}`)

export class Run extends Timeline {
  constructor(history: DiskHistory) {
    super(new Map([[1, history]]))
    this.phases.push({name: 'the run', fromMs: 0})
    this.endedAtMs = 10 * history.steps.length
  }
  override ownSteps = (node: number, cut?: number) => this.disk(node).steps.slice(SETUP.length, cut)
  acknowledgements = () => []
  idsIn = () => []
}

/** Each write has a letter of its own, and writes up to three sectors or pages. */
const traces = (most: number) =>
  fc.array(fc.tuple(fc.nat(9), fc.nat(5), fc.nat(2), fc.nat(2)), {minLength: 2, maxLength: most}).map(choices => {
    const sizes = new Map([['old', 3 * PAGE]])
    return choices.map(([kind, pick, place, units], nth) => {
      const file = [...sizes.keys()][pick % sizes.size]
      const [size, unit] = [sizes.get(file)!, [100, SECTOR, PAGE][(pick + place) % 3]]
      if (kind < 6) {
        const at = kind < 3 ? size : Math.min(size, place * (kind === 3 ? SECTOR : PAGE))
        sizes.set(file, Math.max(size, at + unit * (units + 1)))
        return `write ${file} ${at} ${'ABCDEFGH'[nth]}*${unit * (units + 1)}`
      }
      if (kind === 6) return place === 0 ? 'fsync .' : `fsync ${file}`
      if (kind === 7 || sizes.size === 1) {
        sizes.set(`new${nth}`, 0)
        return `create new${nth}`
      }
      const to = kind === 8 && file !== 'old' ? 'old' : `moved${nth}`
      sizes.delete(file)
      sizes.set(to, size)
      return `rename ${file} ${to}`
    })
  })

/** The starts of a write's pages, or of its sectors if it is short. */
function unitsOf({operation: {at, length}}: Step) {
  const bytes = length > 3 * SECTOR ? PAGE : SECTOR
  const starts = [at]
  for (let next = at - (at % bytes) + bytes; next < at + length; next += bytes) starts.push(next)
  return starts.map((from, nth) => ({from, to: starts[nth + 1] ?? at + length}))
}

/** All that a power loss can leave of one step: any run of its units, or all but one, with or without its length. */
function remaindersOf(step: Step): Array<Remainder | undefined> {
  if (!isWrite(step)) return [undefined, NOTHING]
  const units = unitsOf(step)
  const runs = units.flatMap(({from}, first) => units.slice(first).map(({to}) => ({from, to})))
  const parts = runs.filter(({from, to}) => to - from < step.operation.length)
  const lengths = grows(step) ? [true, false] : [true]
  return [
    undefined,
    NOTHING,
    ...(grows(step) ? [ONLY_LENGTH] : []),
    ...parts.flatMap(part => lengths.map(keepsSize => ({...part, keepsSize}))),
    ...units.slice(1, -1).map(unit => withoutRange(step, unit)),
  ]
}

function* everyLoss(history: DiskHistory, cut: number, fileSystem: FileSystemModel): Generator<Loss> {
  const losable = losableSteps(history, cut, fileSystem)
  const options = losable.map(remaindersOf)
  // A journal turns most choices into the same few losses.
  const seen = new Set<string>()
  for (let nth = options.reduce((product, {length}) => product * length, 1) - 1; nth >= 0; nth--) {
    let rest = nth
    const chosen = options.map(all => {
      const one = all[rest % all.length]
      rest = Math.floor(rest / all.length)
      return one
    })
    const loss = allowedLoss(history, cut, fileSystem, losable, step => chosen[losable.indexOf(step)])
    const key = JSON.stringify([...loss].map(([{index}, remainder]) => [index, remainder]))
    if (!seen.has(key)) yield loss
    seen.add(key)
  }
}

/**
 * For each change, whether a disk shows that it has survived. A change is absent if the disk cannot tell, because its
 * file has no name, or later data covers it.
 */
function survivalsIn(history: DiskHistory, cut: number, loss: Loss): Array<[string, boolean]> {
  const image: Image = imageAfter(history, cut, loss)
  const own = history.steps.slice(SETUP.length, cut)
  return own.flatMap((step): Array<[string, boolean]> => {
    if (step.entries.length > 0) return [[`${step.index}`, !loss.has(step)]]
    if (!isWrite(step)) return []
    const isCovered = (at: number) =>
      own.some(
        ({index, inode, operation}) =>
          index > step.index && inode === step.inode && at >= operation.at && at < operation.at + operation.length,
      )
    if (
      !history.imageAt(cut).get(step.inode) ||
      own.some(
        one => one.inode === step.inode && one.entries.length > 0 && loss.has(one) && one.operation.kind === 'create',
      )
    )
      return []
    const file = image.file(step.inode)
    const has = (at: number) => file.page(Math.floor(at / PAGE))[at % PAGE] === step.operation.data![0]
    const units = unitsOf(step).filter(({from}) => !isCovered(from))
    return [
      ...units.map(({from}): [string, boolean] => [`${step.index} at ${from}`, has(from)]),
      ...(grows(step)
        ? [[`${step.index} length`, file.size >= step.operation.at + step.operation.length] as [string, boolean]]
        : []),
    ]
  })
}

/** Such as `5 at 0 lost, 6 kept`. */
function conditionsOf(survivals: Array<[string, boolean]>): string[] {
  const facts = survivals.map(([change, isKept]) => `${change} ${isKept ? 'kept' : 'lost'}`)
  return facts.flatMap((first, at) => facts.slice(at).map(second => `${first}, ${second}`))
}

/** The conditions that some disk meets and no required state does, and the states that the model does not allow. */
export function gapsOf(commands: string[], fileSystem: FileSystemModel): string[] {
  const history = historyOf(...SETUP, ...commands)
  const {groups, extent} = plansOf(COMMAND_PLAN, {powerLoss: 'all-nodes', replicas: 1, fileSystem}).of(new Run(history))
  expect(extent).toBe('every state')
  const gaps: string[] = []
  const met = new Set<string>()
  for (const action of groups.flatMap(({required}) => required.map(task => task.action()))) {
    if ('rule' in action) continue
    const state = stateOf(action, () => false)
    const [cut, loss] = [cutOf(state, 1), state.losses.get(1) ?? new Map()]
    if (!fileSystemsOf(history, cut, loss).includes(fileSystem))
      gaps.push(`impossible: ${JSON.stringify(state.variant)}`)
    for (const condition of conditionsOf(survivalsIn(history, cut, loss))) met.add(`${cut}: ${condition}`)
  }
  for (let cut = SETUP.length + 1; cut <= history.steps.length; cut++)
    for (const loss of everyLoss(history, cut, fileSystem))
      for (const condition of conditionsOf(survivalsIn(history, cut, loss)))
        if (!met.has(`${cut}: ${condition}`)) gaps.push(`${cut}: ${condition}`)
  return [...new Set(gaps)]
}

export function compare(operations: number, numRuns: number) {
  const property = fc.property(traces(operations), fc.constantFrom(...FILE_SYSTEM_MODELS), (commands, fileSystem) => {
    expect(gapsOf(commands, fileSystem)).toEqual([])
  })
  fc.assert(property, {seed: 20_270_101, numRuns})
}
