import {type Lacks, lacksOfEngine, lacksOfSize, type Need, unmetNeed} from '../../base/contracts/capabilities.ts'
import {hasShortTimeouts, RAPID_FAULTS_NEED} from '../../base/contracts/rapid-faults.ts'
import {UsageError} from '../../base/errors.ts'
import type {CrashPoint} from '../../base/io/crash-points.ts'
import type {FaultName} from '../../cluster/faults/catalogue.ts'
import {contractOf, maxNodesOf} from '../../engines/index.ts'
import {lackedForSync} from '../promise.ts'
import {chooseFaults} from './fault-kinds.ts'
import type {Subject} from './runner.ts'

/** What a search may draw from. It follows from the engine's contract and the user's flags. */
export interface SearchSpace {
  faults: readonly FaultName[]
  /** Half of the time goes to runs with rapid faults, or all of it if there are no other `faults`. */
  hasRapidRuns: boolean
  replicas: number
  failoverMs: number
  /** Acknowledged records are fsynced. */
  fsyncs: boolean
  /** A partition can do without a majority of its replicas, as long as the metadata quorum is available. */
  hasIsr: boolean
  /** The layout is open: the engine has separate controllers, and the user has not chosen. */
  mayAddController: boolean
  hasControllers: boolean
  /** The engine declares a long failover, so network faults and further workloads cost it many seconds each. */
  isSlow: boolean
  /** Its runs mostly wait for the broker's timeouts. */
  isLightweight: boolean
  crashPoints: readonly CrashPoint[]
  has(need: Need): boolean
}

/** The name of rapid faults in `--faults`. */
export const RAPID = 'rapid'

/** The names of all that a search injects, as in `--faults`. */
export function enabledFaults({faults, hasRapidRuns}: SearchSpace): readonly string[] {
  return hasRapidRuns ? [...faults, RAPID] : faults
}

/** `faults` is the value of `--faults`. */
export function searchSpace(subject: Subject, faults: string): SearchSpace {
  const contract = contractOf(subject)
  const {rules} = contract
  const nodes = subject.options.nodes ?? Math.min(3, maxNodesOf(subject))
  const lacks: Lacks = {...lacksOfEngine(contract), ...lacksOfSize(nodes)}
  if (subject.settings?.links === 'direct') lacks.links = 'the links are direct (--set links=direct)'
  const fsyncs =
    lackedForSync(rules, subject.engineOptions?.properties ?? {}, subject.engineOptions?.release) === undefined
  const names = faults.split(',')
  const others = names.filter(name => name !== RAPID).join(',')
  const isRapidNamed = names.includes(RAPID)
  const noRapid = unmetNeed({...lacks, ...lacksOfSize(nodes, subject.options.controllers)}, RAPID_FAULTS_NEED)
  if (isRapidNamed && noRapid) throw new UsageError(`Rapid faults are not available: ${noRapid.reason}.`)
  const promise = {fsyncs, fsyncsVotes: !rules.createsBeforeFsync, lacks}
  return {
    faults: isRapidNamed && others === '' ? [] : chooseFaults(others, promise),
    hasRapidRuns: isRapidNamed || (names.includes('default') && !noRapid),
    replicas: Math.min(nodes, Number(subject.settings?.['default.replication.factor'] ?? 3)),
    failoverMs: rules.leaderWithinMs,
    fsyncs,
    hasIsr: rules.acksFromIsr === true,
    mayAddController:
      contract.separateControllers === true && subject.options.controllers === undefined && nodes < maxNodesOf(subject),
    isSlow: !hasShortTimeouts(rules.leaderWithinMs),
    isLightweight: contract.lightweight === true,
    hasControllers: Boolean(subject.options.controllers),
    crashPoints: contract.crashPoints ?? [],
    has: need => unmetNeed(lacks, [need]) === undefined,
  }
}
