// Which of an engine's calls are made during faults.
import type {Call, KnownTrigger} from '../../base/contracts/generated-calls.ts'

/** A lab names a call as `WORKLOAD.NAME`, and the others are taken by the workload's client and its history. */
const UNUSABLE_NAME = /\.|^(close|then|workload|list calls|compare replicas)$/

export function callsDuringFaults<One extends Omit<Call<unknown>, 'make'>>(
  calls: readonly One[],
  {knownTriggers = []}: {knownTriggers?: readonly KnownTrigger[]},
): One[] {
  const isTrigger = (name: string): boolean =>
    knownTriggers.some(trigger => trigger.option === undefined && name.search(trigger.calls) >= 0)
  return calls.filter(
    ({name, serverWide, disturbsOthers = serverWide}) =>
      !disturbsOthers && !isTrigger(name) && !UNUSABLE_NAME.test(name),
  )
}

/** The options that this call must not get. */
export function optionsLeftOut(name: string, knownTriggers: readonly KnownTrigger[] = []): string[] {
  return knownTriggers.flatMap(({calls, option}) => (option !== undefined && name.search(calls) >= 0 ? option : []))
}
