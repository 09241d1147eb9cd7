// What a search of a store leaves untested.
import type {Limit} from '../../../../base/contracts/limits.ts'
import {OPTIONAL_REQUESTS} from './conformance.ts'
import {type Feature, type Store, survivesPowerLoss} from './store.ts'

const ONE_WRITER: Limit = {
  id: 'concurrent-writers',
  what: 'more than one writer',
  why: 'The adapter got one request at a time. If the library allows concurrent writers, as in a group commit, let the adapter declare concurrent.',
}

const ONLY_KILLS: Limit = {
  id: 'power-loss-of-all-nodes',
  what: 'power losses',
  why: 'The adapter declares in-page-cache and lacks the request sync, so it promises nothing after a power loss.',
}

/** `refused`: why the store has refused each of these. `failing`: these have been left out after a finding. */
export function limitsOfStore(
  store: Store,
  refused: ReadonlyMap<Feature, string>,
  failing: readonly Feature[],
): Limit[] {
  const lacks = (feature: Feature): boolean => !store.supports.has(feature) && !failing.includes(feature)
  const lacking = OPTIONAL_REQUESTS[store.kind].filter(lacks)
  const uses = [...refused].filter(([feature]) => feature !== 'large values')
  const whyNotLarge = refused.get('large values')
  const limits: Limit[] = []
  if (lacking.length + uses.length > 0) {
    const whyLacking = lacking.length > 0 ? [`Not tested, because the adapter lacks them: ${lacking.join(', ')}.`] : []
    limits.push({
      id: 'unsupported-requests',
      what: [...lacking, ...uses.map(([feature]) => feature)].join(', '),
      why: [...whyLacking, ...uses.map(([feature, why]) => `The store refuses ${feature}: ${why}.`)].join(' '),
    })
  }
  if (whyNotLarge !== undefined)
    limits.push({id: 'large-values', what: 'large values', why: `The largest values were not used: ${whyNotLarge}.`})
  if (failing.length > 0)
    limits.push({
      id: 'failing-requests',
      what: `crashes with ${failing.join(', ')}`,
      why: `The store fails without any fault, so the search went on without ${failing.join(', ')}.`,
    })
  if (lacks('concurrent writers')) limits.push(ONE_WRITER)
  if (!survivesPowerLoss(store)) limits.push(ONLY_KILLS)
  return limits
}
