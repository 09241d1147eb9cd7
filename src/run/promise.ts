// The promise that a run holds its cluster to: the engine's own, or the one named by `--promise`.
import type {EngineRules} from '../base/contracts/engine.ts'
import type {DurabilityPromise, TopicOrder} from '../checks/evidence.ts'
import type {PromiseName} from '../checks/promise/names.ts'
import {contractOf} from '../engines/index.ts'
import {isOlder} from '../engines/releases.ts'

const CHECKPOINT_TAKES_MS = 1_000

/** Every promise except `synced` is that of the engine with its name. */
export function isOfEngine(name: PromiseName | undefined): boolean {
  return name !== undefined && name !== 'synced'
}

/** `--promise kafka` grants a broker that chronik does not recognise the exceptions of Apache Kafka. */
export function rulesUnder(name: PromiseName | undefined, rules: EngineRules): EngineRules {
  return isOfEngine(name) ? {...contractOf({engine: name}).rules, leaderWithinMs: rules.leaderWithinMs} : rules
}

/** The setting that this cluster lacks to fsync before it acknowledges; undefined: it does fsync first. */
export function lackedForSync(
  {syncsOnlyWith, acksBeforeFsync}: EngineRules,
  settings: Readonly<Record<string, string>>,
  release?: string,
): string | undefined {
  if (!syncsOnlyWith) return acksBeforeFsync ? 'an fsync' : undefined
  const {name, brokerName = name, value, since} = syncsOnlyWith
  if (since && release && isOlder(release, since)) return `${name}=${value} on ${since} or later`
  return [name, brokerName].some(key => settings[key] === value) ? undefined : `${name}=${value}`
}

/** The schedule of Kafka's task `kafka-log-start-offset-checkpoint` (LogManager.startup), plus its duration. */
function logStartCheckpoint(settings: Readonly<Record<string, string>>): DurabilityPromise['logStartCheckpoint'] {
  const ms = (name: string, usual: number): number =>
    /^\d+$/.test(settings[name] ?? '') ? Number(settings[name]) : usual
  return {
    everyMs: ms('log.flush.start.offset.checkpoint.interval.ms', 60_000) + CHECKPOINT_TAKES_MS,
    firstAfterMs: ms('log.initial.task.delay.ms', 30_000) + CHECKPOINT_TAKES_MS,
  }
}

export function promiseOf(o: {
  name: PromiseName | undefined
  rules: EngineRules
  /** From `lackedForSync`. */
  lacked: string | undefined
  release?: string
  inSyncMin: number
  survivesOneNode?: boolean
  /** The broker's settings in force. */
  settings?: Readonly<Record<string, string>>
  topicOrders: readonly TopicOrder[]
}): DurabilityPromise {
  const checkpoint = o.rules.logStartMayFall ? {logStartCheckpoint: logStartCheckpoint(o.settings ?? {})} : {}
  const before = o.rules.loneLeaderCommitsEarlyBefore
  const earlyCommit = before && o.release && isOlder(o.release, before) ? {loneLeaderCommitsEarly: true as const} : {}
  const always = {...checkpoint, ...earlyCommit}
  if (o.name === 'synced') return {coversAcks1: true, ...always}
  const {acksFromIsr, syncsOnlyWith: sync} = o.rules
  const promise: DurabilityPromise = acksFromIsr ? {inSyncMin: o.inSyncMin, ...always} : always
  if (o.survivesOneNode) promise.survivesOneNode = true
  if (o.lacked === undefined) return promise
  const synced = o.topicOrders.filter(t => sync && t.result === 'ok' && t.configs?.[sync.name] === sync.value)
  const since = o.rules.fsyncsVotesSince
  const exceptVotes = since && !(o.release && isOlder(o.release, since)) ? true : undefined
  return {...promise, unsynced: {setting: o.lacked, exceptTopics: synced.map(t => t.name), exceptVotes}}
}
