// Counts what a search has done, and derives its list of required work.
import {formatCount} from '../base/units.ts'
import type {IgnoredField} from '../contracts/generated-calls.ts'
import type {RestartCounts, ServerPlan} from '../contracts/restart-case.ts'
import type {WorkItem} from '../contracts/work.ts'
import {type BatchResult, type Compared, UNSETTLED_AFTER_RESTART} from './batch.ts'
import type {Servers} from './server.ts'

/** The comparisons of each kind that a pass requires, for each sequence that a server holds. */
const REQUIRED_PER_SEQUENCE = {oneNode: 2, powerLoss: 0.5, cluster: 0.1}
/** Below these shares, a run shows too little. */
const SHARES_MIN = {acceptedCalls: 0.25, acceptedKinds: 0.5, knownSequences: 0.75}

export class Tally {
  readonly counts: Omit<RestartCounts, 'ignored'> = {
    servers: 0,
    sequences: 0,
    calls: 0,
    refused: 0,
    comparisons: 0,
    unknown: 0,
    differing: 0,
    explained: 0,
    changeByThemselves: 0,
  }
  readonly #servers: Servers
  readonly #required = new Map<string, number>()
  readonly #compared = new Map<string, number>()
  readonly #ignored = new Map<IgnoredField, number>()
  readonly #unknown = new Map<string, number>()
  readonly #tried = new Set<string>()
  readonly #accepted = new Set<string>()

  constructor(servers: Servers, sequencesPerServer: number) {
    this.#servers = servers
    const require = (what: Compared['what'], nodes: number, share: number): void => {
      if (servers.sizes.includes(nodes)) this.#required.set(nameOf(what, nodes), Math.ceil(share * sequencesPerServer))
    }
    for (const what of ['stop', 'kill'] as const) require(what, 1, REQUIRED_PER_SEQUENCE.oneNode)
    if (servers.whyNoPowerLoss === undefined) require('power loss', 1, REQUIRED_PER_SEQUENCE.powerLoss)
    for (const what of ['kill', 'absence', 'replica'] as const) require(what, 3, REQUIRED_PER_SEQUENCE.cluster)
  }

  add({nodes}: ServerPlan, {runs, compared}: BatchResult): void {
    const {counts} = this
    counts.servers++
    for (const {made, unknown, failure} of runs) {
      counts.sequences++
      counts.calls += made.length
      counts.refused += made.filter(call => call.refused !== undefined).length
      for (const {call} of made) this.#tried.add(call)
      if (failure) counts.differing++
      if (unknown === undefined) continue
      counts.unknown++
      increment(this.#unknown, unknown.replace(/q\d+z/g, '*'))
    }
    for (const {run, what, hasState, ignored, isConfirmed} of compared) {
      counts.comparisons++
      for (const rule of ignored) increment(this.#ignored, rule)
      if (!hasState) continue
      if (what !== 'absence' || isConfirmed) increment(this.#compared, nameOf(what, nodes))
      for (const {call, refused} of run.made) if (refused === undefined) this.#accepted.add(call)
    }
  }

  /** Whether servers of this size have more to do. */
  lacks(nodes: number): boolean {
    return [...this.#required.keys()].some(name => name.endsWith(sizeOf(nodes)) && this.#missing(name) > 0)
  }

  #missing(name: string): number {
    return (this.#required.get(name) ?? 0) - (this.#compared.get(name) ?? 0)
  }

  work(isOutOfTime: boolean): WorkItem[] {
    const {calls, refused, sequences, unknown} = this.counts
    const items = [...this.#required].map(([name, count]): WorkItem => {
      if (this.#missing(name) <= 0) return {kind: 'comparison', name, result: 'pass'}
      const detail = `${count - this.#missing(name)} of ${count} sequences were compared`
      return {kind: 'comparison', name, result: 'open', reason: isOutOfTime ? 'out of time' : 'not reached', detail}
    })
    const {whyNoPowerLoss: detail} = this.#servers
    if (detail !== undefined) items.push({kind: 'comparison', name: 'power loss', result: 'not applicable', detail})
    const count = this.#unknown.get(UNSETTLED_AFTER_RESTART)
    if (count)
      items.push({kind: 'difference', name: UNSETTLED_AFTER_RESTART, result: 'open', reason: 'no verdict', count})
    const essential = (name: string, part: number, all: number, share: number): WorkItem =>
      all > 0 && part >= share * all
        ? {kind: 'check', name, result: 'pass'}
        : {kind: 'check', name, result: 'open', reason: 'no verdict', detail: `${part} of ${all}`, isEssential: true}
    return [
      ...items,
      essential('the broker accepts calls', calls - refused, calls, SHARES_MIN.acceptedCalls),
      essential(
        'kinds of call lead to a compared state',
        this.#accepted.size,
        this.#tried.size,
        SHARES_MIN.acceptedKinds,
      ),
      essential('sequences settle', sequences - unknown, sequences, SHARES_MIN.knownSequences),
    ]
  }

  get summary(): RestartCounts {
    const ignored = [...this.#ignored].map(([{path, reason}, count]) => ({field: path.source, reason, count}))
    return {...this.counts, ignored: ignored.sort((a, b) => b.count - a.count)}
  }

  /** What was left out, a sentence each. */
  get notes(): string[] {
    const unused = [...this.#tried].filter(call => !this.#accepted.has(call))
    const unknown = [...this.#unknown].sort((a, b) => b[1] - a[1]).slice(0, 3)
    return [
      ...this.summary.ignored.map(
        ({field, reason, count}) =>
          `Ignored in ${formatCount(count)} comparisons: ${field.replaceAll('\\/', '/')}. ${reason}`,
      ),
      ...unknown.map(([why, count]) => `Unknown for ${formatCount(count)} of the sequences: ${why}.`),
      ...(unused.length > 0 ? [`Never accepted in a sequence that was compared: ${unused.join(', ')}.`] : []),
    ]
  }
}

function sizeOf(nodes: number): string {
  return nodes === 1 ? 'on one node' : 'in a cluster'
}

function nameOf(what: Compared['what'], nodes: number): string {
  return `${what === 'replica' ? 'replicas' : what} ${sizeOf(nodes)}`
}

function increment<Key>(counts: Map<Key, number>, key: Key): void {
  counts.set(key, (counts.get(key) ?? 0) + 1)
}
