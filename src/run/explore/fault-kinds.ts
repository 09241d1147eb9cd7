import {type Lacks, type Need, withDisksOf} from '../../base/contracts/capabilities.ts'
import {UsageError} from '../../base/errors.ts'
import {
  FAULT_NAMES,
  FAULTS,
  type FaultName,
  faultNamed,
  parseFaults,
  whyUnsupported,
} from '../../cluster/faults/catalogue.ts'
import type {ScheduleStep} from '../../lab/schedule/model.ts'

/**
 * The faults in a `--faults` list. `default` stands for all that apply to the engine and that it promises to survive.
 */
export function chooseFaults(
  list: string,
  {fsyncs, fsyncsVotes, lacks}: {fsyncs: boolean; fsyncsVotes: boolean; lacks: Lacks},
): FaultName[] {
  // A run gets lossy disks if its faults need them.
  const lacksOfRun = withDisksOf({disk: 'lossy'}, lacks)
  const promised = FAULTS.filter(f => f.isPromised?.({fsyncsRecords: fsyncs, fsyncsVotes, isReplicated: !lacks.peers}))
  const defaults = promised.map(fault => fault.name).filter(name => whyUnsupported(name, lacksOfRun) === undefined)
  const chosen = parseFaults(list, defaults)
  for (const name of chosen) {
    const reason = whyUnsupported(name, lacksOfRun)
    if (reason !== undefined) throw new UsageError(`The fault ${name} is not available: ${reason}.`)
  }
  return FAULT_NAMES.filter(name => chosen.includes(name))
}

/** Does this fault type need lossy disks? */
export function needsLossyDisks(name: FaultName, has: (need: Need) => boolean): boolean {
  return faultNamed(name).needs?.some(need => need === 'power-loss' || (need === 'disk' && !has(need))) ?? false
}

export function isPowerLoss(name: FaultName): boolean {
  return faultNamed(name).needs?.includes('power-loss') ?? false
}

/** The type of a fault that hit this many nodes. */
export function kindOf(step: ScheduleStep, nodes: number): string {
  if (step.do !== 'kill') return step.do
  if (step.at) return 'crash-point'
  if (step.powerLoss) return nodes > 1 ? 'power-loss-many' : 'power-loss'
  return 'kill'
}
