import type {ActionOutcome} from '../../../base/contracts/fact.ts'
import {shutdownOrder} from '../brokers.ts'
import {isLate, served, startOne} from './start.ts'
import {stopOne} from './stop.ts'
import {allDone, onEach, type Verb} from './verb.ts'

/** Stops and starts: all at once, or one after the other. */
export const restart: Verb<'restart'> = {
  async run(action, cluster, {by}) {
    const {who: selector, rolling} = action
    const {timeoutMs} = action
    const who = await cluster.chosen(selector)
    const done: ActionOutcome = {did: [], facts: []}
    for (const group of rolling ? who.map(n => [n]) : [who]) {
      for (const nodes of shutdownOrder(group)) await allDone(nodes.map(n => stopOne(n, cluster, by)))
      const waitMs = timeoutMs !== undefined && isLate(done) ? 0 : timeoutMs
      const {did, facts} = await onEach(group, n => startOne(n, cluster, by, waitMs))
      done.did.push(...did)
      done.facts.push(...facts)
    }
    return served(done, cluster, timeoutMs)
  },
}
