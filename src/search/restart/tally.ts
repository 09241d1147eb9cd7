// Counts what a search has done, and derives its list of required work.

import type {IgnoredField} from '../../base/contracts/generated-calls.ts'
import type {RestartCounts, ServerPlan} from '../../base/contracts/restart-case.ts'
import type {WorkItem} from '../../base/contracts/work.ts'
import {count} from '../../base/plural.ts'
import {formatCount} from '../../base/units.ts'
import {type BatchResult, type Compared, UNSETTLED_AFTER_RESTART} from './batch.ts'
import type {SequenceRun} from './sequence-run.ts'
import type {Servers} from './server.ts'

/** The comparisons of each kind that a pass requires, for each sequence that a server holds. */
const REQUIRED_PER_SEQUENCE = {oneNode: 2, powerLoss: 0.5, cluster: 0.1}
/** The starts with a replay that a pass requires. A cluster must show one only if the run has no single node. */
const REQUIRED_REPLAYS = {oneNode: 2, cluster: 1}
/** Below these shares, a run shows too little. */
const SHARES_MIN = {acceptedCalls: 0.25, acceptedKinds: 0.5, knownSequences: 0.75}

const NO_REPLAY = "the engine's generatedCalls have no `replay`"

export class Tally {
  readonly counts: Omit<RestartCounts, 'ignored' | 'starts'> = {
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
  readonly #starts = {afterCrash: 0, withReplay: 0}
  /** The size of the servers that must show replays, and how many they have shown. */
  readonly #replays: {nodes: number; required: number; shown: number}

  constructor(servers: Servers, sequencesPerServer: number) {
    this.#servers = servers
    const require = (what: Compared['what'], nodes: number, share: number): void => {
      if (servers.sizes.includes(nodes)) this.#required.set(nameOf(what, nodes), Math.ceil(share * sequencesPerServer))
    }
    for (const what of ['stop', 'kill'] as const) require(what, 1, REQUIRED_PER_SEQUENCE.oneNode)
    if (servers.whyNoPowerLoss === undefined) require('power loss', 1, REQUIRED_PER_SEQUENCE.powerLoss)
    for (const what of ['kill', 'absence', 'replica'] as const) require(what, 3, REQUIRED_PER_SEQUENCE.cluster)
    const nodes = Math.min(...servers.sizes)
    const required = nodes === 1 ? REQUIRED_REPLAYS.oneNode : REQUIRED_REPLAYS.cluster
    this.#replays = {nodes, required: servers.calls.replay ? required : 0, shown: 0}
  }

  add({nodes}: ServerPlan, {runs, compared, crashStarts}: BatchResult): void {
    const {counts} = this
    counts.servers++
    for (const {made, failure} of runs) {
      counts.sequences++
      counts.calls += made.length
      counts.refused += made.filter(call => call.refused !== undefined).length
      for (const {call} of made) this.#tried.add(call)
      if (failure) counts.differing++
    }
    this.addUnknown(runs)
    const replays = crashStarts.filter(start => start.hasReplayed).length
    this.#starts.afterCrash += crashStarts.length
    this.#starts.withReplay += replays
    if (nodes === this.#replays.nodes) this.#replays.shown += replays
    for (const {run, what, hasState, ignored, isConfirmed} of compared) {
      counts.comparisons++
      for (const rule of ignored) increment(this.#ignored, rule)
      if (!hasState) continue
      if (what !== 'absence' || isConfirmed) increment(this.#compared, nameOf(what, nodes))
      for (const {call, refused} of run.made) if (refused === undefined) this.#accepted.add(call)
    }
  }

  /** Counts those of the runs that were not compared to their end. */
  addUnknown(runs: readonly SequenceRun[]): void {
    for (const {unknown} of runs) {
      if (unknown === undefined) continue
      this.counts.unknown++
      increment(this.#unknown, unknown.replace(/q\d+z/g, '*'))
    }
  }

  /** Whether servers of this size have more to do. */
  lacks(nodes: number): boolean {
    if (nodes === this.#replays.nodes && this.#replays.shown < this.#replays.required) return true
    return [...this.#required.keys()].some(name => name.endsWith(sizeOf(nodes)) && this.#missing(name) > 0)
  }

  /** The number of required comparisons that have been made, and of all. */
  get progress(): {done: number; total: number} {
    const total = [...this.#required.values()].reduce((sum, required) => sum + required, 0)
    const left = [...this.#required.keys()].reduce((sum, name) => sum + Math.max(0, this.#missing(name)), 0)
    return {done: total - left, total}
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
      this.#replayWork(isOutOfTime),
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

  #replayWork(isOutOfTime: boolean): WorkItem {
    const {nodes, required, shown} = this.#replays
    const item = {kind: 'comparison', name: `replay ${sizeOf(nodes)}`} as const
    if (required === 0) return {...item, result: 'not applicable', detail: NO_REPLAY}
    if (shown >= required) return {...item, result: 'pass'}
    const detail = `${shown} of ${required} required starts had writes to replay`
    // If all the required kills on a single node have left nothing to replay, a lack of time is not the cause.
    const isRuledOut = nodes === 1 && this.#starts.withReplay === 0 && this.#missing(nameOf('kill', nodes)) <= 0
    if (isRuledOut) return {...item, result: 'open', reason: 'not reached', detail, isEssential: true}
    return {...item, result: 'open', reason: isOutOfTime ? 'out of time' : 'not reached', detail}
  }

  get summary(): RestartCounts {
    const ignored = [...this.#ignored].map(([{path, reason}, count]) => ({field: path.source, reason, count}))
    const starts = this.#servers.calls.replay && {starts: {...this.#starts}}
    return {...this.counts, ...starts, ignored: ignored.sort((a, b) => b.count - a.count)}
  }

  /** What the starts have replayed, and what was left out, a sentence each. */
  get notes(): string[] {
    const unused = [...this.#tried].filter(call => !this.#accepted.has(call))
    const unknown = [...this.#unknown].sort((a, b) => b[1] - a[1]).slice(0, 3)
    const {withReplay, afterCrash} = this.#starts
    const replays = this.#servers.calls.replay
      ? `Writes were replayed in ${formatCount(withReplay)} of ${formatCount(afterCrash)} starts after a crash.`
      : `Starts that replay writes were not counted: ${NO_REPLAY}.`
    const ignored = `Fields that the broker may change were ignored by ${count(this.#ignored.size, 'rule')}; the report lists them.`
    return [
      ...(afterCrash > 0 ? [replays] : []),
      ...(this.#ignored.size > 0 ? [ignored] : []),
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
