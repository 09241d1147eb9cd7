// A recovery is not planned if one of its shape has been, so two plans of one shape must require the same.
import fc from 'fast-check'
import {expect, it} from 'vitest'
import {FILE_SYSTEM_MODELS, type FileSystemModel} from '../../../../src/base/contracts/power-loss.ts'
import type {DiskHistory} from '../../../../src/disk/power-loss/states/disk-history.ts'
import {ADAPTER_PLAN} from '../../../../src/search/crash/plan/command-plan.ts'
import {shapeOf} from '../../../../src/search/crash/plan/recovery-shape.ts'
import {type CrashState, disksAfter, endOf, Timeline} from '../../../../src/search/crash/trace/timeline.ts'
import {sized} from '../../../helpers/sized.ts'
import {durable, historyOf, plansOf} from '../trace.ts'

const KINDS = ['append', 'append', 'overwrite', 'truncate', 'fsync', 'create'] as const
const SIZES = [1, 100, 511, 512, 513, 1_100, 4_095, 4_096, 4_097, 8_192, 9_000, 20_000]

class Run extends Timeline {
  constructor(disks: ReadonlyMap<number, DiskHistory>, origin?: CrashState) {
    super(disks, origin)
    this.phases.push({name: origin ? 'recovery' : 'the run', fromMs: 0})
  }
  acknowledgements = () => []
  idsIn = () => []
}

/** The first operation precedes the crash, so the recovery may begin with an unsynced change. */
function recoveryOf(kinds: ReadonlyArray<(typeof KINDS)[number]>, sizes: number[]): Timeline {
  let end = 5_000
  const setup = durable('log', `o*${end}`)
  const commands = kinds.map((kind, nth) => {
    const [endBefore, bytes] = [end, sizes[nth]]
    if (kind === 'fsync') return 'fsync log'
    if (kind === 'create') return `create new${nth}`
    if (kind === 'truncate') {
      end = bytes
      return `truncate log ${bytes}`
    }
    const at = kind === 'append' ? endBefore : Math.min(endBefore, 100)
    end = Math.max(end, at + bytes)
    return `write log ${at} x*${bytes}`
  })
  const run = new Run(new Map([[1, historyOf(...setup, commands[0])]]))
  run.endedAtMs = 10 * (setup.length + 1) - 5
  const recovery = new Run(disksAfter(endOf(run)), endOf(run))
  const whole = historyOf(...setup, ...commands)
  for (const {operation} of whole.steps.slice(setup.length + 1)) recovery.disk(1).add(operation)
  recovery.endedAtMs = 10 * whole.steps.length
  return recovery
}

function requiredKeys(recovery: Timeline, fileSystem: FileSystemModel): string[] {
  const {groups} = plansOf(ADAPTER_PLAN, {powerLoss: 'all-nodes', replicas: 1, fileSystem}).of(recovery)
  return groups.flatMap(({required}) => required.map(({key}) => key)).sort()
}

it.each(FILE_SYSTEM_MODELS)('recoveries of one shape have the same required work on %s', fileSystem => {
  const keysByShape = new Map<string, string[]>()
  let compared = 0
  const kinds = fc.array(fc.constantFrom(...KINDS), {minLength: 2, maxLength: 4})
  const sizes = fc.array(fc.constantFrom(...SIZES), {minLength: 4, maxLength: 4})
  const numRuns = sized({ci: 300, long: 5_000, large: 20_000})
  for (const operations of fc.sample(fc.tuple(kinds, sizes), {seed: 1, numRuns})) {
    const recovery = recoveryOf(...operations)
    const [shape, keys] = [shapeOf(recovery, fileSystem), requiredKeys(recovery, fileSystem)]
    if (keysByShape.has(shape)) compared++
    else keysByShape.set(shape, keys)
    expect(keys, JSON.stringify(operations)).toEqual(keysByShape.get(shape))
  }
  expect(compared).toBeGreaterThan(numRuns / 20)
})
