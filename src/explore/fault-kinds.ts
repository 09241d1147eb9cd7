import {UsageError} from '../base/errors.ts'
import type {Lacks} from '../contracts/capabilities.ts'
import {FAULT_NAMES, FAULTS, type FaultName, parseFaults, whyUnsupported} from '../faults/catalogue.ts'
import type {ScheduleStep} from '../lab/schedule/model.ts'

/** The faults in a `--faults` list. `default` stands for those that the cluster supports and promises to survive. */
export function chooseFaults(
  list: string,
  {fsyncs, fsyncsVotes, lacks}: {fsyncs: boolean; fsyncsVotes: boolean; lacks: Lacks},
): FaultName[] {
  const promised = FAULTS.filter(f => f.isPromised?.({fsyncsRecords: fsyncs, fsyncsVotes, isReplicated: !lacks.peers}))
  const defaults = promised.map(fault => fault.name).filter(name => whyUnsupported(name, lacks) === undefined)
  const chosen = parseFaults(list, defaults)
  for (const name of chosen) {
    const reason = whyUnsupported(name, lacks)
    if (reason !== undefined) throw new UsageError(`The fault ${name} is not available: ${reason}.`)
  }
  return FAULT_NAMES.filter(name => chosen.includes(name))
}

/** The type of a fault that hit this many nodes. */
export function kindOf(step: ScheduleStep, nodes: number): string {
  if (step.do !== 'kill') return step.do
  if (step.powerLoss) return nodes > 1 ? 'power-loss-many' : 'power-loss'
  return step.at ? 'crash-point' : 'kill'
}
