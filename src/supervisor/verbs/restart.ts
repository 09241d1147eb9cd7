import type {Outcome} from '../../contracts/fact.ts'
import {shutdownOrder} from '../brokers.ts'
import {isLate, served, startOne} from './start.ts'
import {stopOne} from './stop.ts'
import {allDone, onEach, type Verb} from './verb.ts'

/** Stops and starts: all at once, or one after the other. */
export const restart: Verb<'restart'> = {
  async run({who: selector, rolling, patienceMs}, cluster, {by}) {
    const who = await cluster.chosen(selector)
    const done: Outcome = {did: [], facts: []}
    for (const group of rolling ? who.map(n => [n]) : [who]) {
      for (const nodes of shutdownOrder(group)) await allDone(nodes.map(n => stopOne(n, cluster, by)))
      const waitMs = patienceMs !== undefined && isLate(done) ? 0 : patienceMs
      const {did, facts} = await onEach(group, n => startOne(n, cluster, by, waitMs))
      done.did.push(...did)
      done.facts.push(...facts)
    }
    return served(done, cluster, patienceMs)
  },
}
