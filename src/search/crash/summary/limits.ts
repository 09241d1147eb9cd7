// What the verdict of a search does not cover.

import type {Limit} from '../../../base/contracts/limits.ts'
import {count} from '../../../base/plural.ts'
import type {SearchState} from '../search-state.ts'
import {sensitivityLimits} from '../sensitivity/verdict.ts'

/** A search of selected sites claims nothing about the other operations of its program. */
export function limitsOfSearch(search: SearchState): Limit[] {
  const {plan, results, traces} = search
  const {coversProgram} = plan.work
  return [
    ...(coversProgram ? sensitivityLimits(results.sensitivity) : []),
    ...traces.limits.filter(({id}) => id !== 'sampled-keys' || plan.checks.samples),
    ...(coversProgram ? untriedOperations(search) : []),
    ...unrepeatableDamage(search),
  ]
}

function untriedOperations({plan, results, traces}: SearchState): Limit[] {
  const {absent, untraceable} = traces
  const events = plan.work.events.filter(({isUntested}) => isUntested)
  const {pairs = 0, tried = 0} = results.pairs.counts ?? {}
  const limits: Limit[] = []
  if (absent.length > 0)
    limits.push({
      id: 'untraced-operations',
      what: 'operations that no trace had',
      why: `No trace had ${absent.join('; ')}.`,
    })
  if (untraceable.size > 0)
    limits.push({
      id: 'unusable-traces',
      what: 'scripts without a usable trace',
      why: [...untraceable].map(([script, why]) => `A trace of ${script} could not be used: ${why}.`).join(' '),
    })
  if (events.length > 0)
    limits.push({
      id: 'raft-events',
      what: count(events.length, 'Raft event'),
      why: `The engine file lacks what these Raft events need: ${events.map(({name}) => name).join(', ')}.`,
    })
  if (tried < pairs)
    limits.push({
      id: 'stacks',
      what: 'some stacks',
      why: `Pairs of site and stack with a kill and a power loss: ${tried} of ${pairs}. A longer --for tries the others first.`,
    })
  return limits
}

function unrepeatableDamage({localDamage: {unrepeatable}}: SearchState): Limit[] {
  if (unrepeatable.length === 0) return []
  const why = `${count(unrepeatable.length, 'state')} showed damage in some starts of a lone node, and passed on the cluster. The first: ${unrepeatable[0]}.`
  return [{id: 'unrepeatable-damage', what: 'damage that did not repeat', why}]
}
