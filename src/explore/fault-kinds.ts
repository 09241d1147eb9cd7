import {UsageError} from '../base/errors.ts'
import {oneLine} from '../base/one-line.ts'
import {type Lacks, type Need, unmetNeed} from '../contracts/capabilities.ts'
import type {ScheduleStep} from '../lab/schedule/model.ts'

const NEEDS = {
  kill: [],
  stop: [],
  pause: [],
  partition: ['links', 'peers'],
  link: ['links', 'peers'],
  clock: ['clock'],
  disk: ['disk'],
  'crash-point': ['crash-points'],
  /** One node per incident. */
  'power-loss': ['power-loss'],
  'power-loss-many': ['power-loss', 'peers'],
  wipe: ['peers'],
  corrupt: ['damage', 'peers'],
} as const satisfies Record<string, readonly Need[]>

export type FaultKind = keyof typeof NEEDS
export const FAULT_KINDS = Object.keys(NEEDS) as FaultKind[]

/** The kinds in a `--faults` list. `default` stands for those that the cluster supports and promises to survive. */
export function chooseFaults(
  list: string,
  {fsyncs, fsyncsVotes, lacks}: {fsyncs: boolean; fsyncsVotes: boolean; lacks: Lacks},
): FaultKind[] {
  const isPromised = (kind: FaultKind): boolean => {
    if (kind === 'power-loss') return fsyncs || (fsyncsVotes && !lacks.peers)
    return kind === 'power-loss-many' ? fsyncs : kind !== 'wipe' && kind !== 'corrupt'
  }
  const chosen = list.split(',').flatMap(word => {
    if (word === 'default') return FAULT_KINDS.filter(kind => isPromised(kind) && !unmetNeed(lacks, NEEDS[kind]))
    const kind = FAULT_KINDS.find(known => known === word)
    if (!kind) throw new UsageError(`Unknown fault "${oneLine(word)}". Available: default, ${FAULT_KINDS.join(', ')}`)
    const unmet = unmetNeed(lacks, NEEDS[kind])
    if (unmet) throw new UsageError(`The fault ${kind} is not available: ${unmet.reason}.`)
    return kind
  })
  return FAULT_KINDS.filter(kind => chosen.includes(kind))
}

/** The kind of a fault that hit this many nodes. */
export function kindOf(step: ScheduleStep, nodes: number): string {
  if (step.do !== 'kill') return step.do
  if (step.powerLoss) return nodes > 1 ? 'power-loss-many' : 'power-loss'
  return step.at ? 'crash-point' : 'kill'
}
