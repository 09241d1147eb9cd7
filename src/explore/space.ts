import {type Lacks, lacksOfEngine, lacksOfSize, type Need, unmetNeed} from '../contracts/capabilities.ts'
import {contractOf, maxNodesOf} from '../engines/index.ts'
import type {FaultName} from '../faults/catalogue.ts'
import {cpusAllowed} from '../io/node/cpus-allowed.ts'
import {defaultJobs} from '../runner/batch/schedule.ts'
import {lackedForSync} from '../runner/promise.ts'
import {chooseFaults} from './fault-kinds.ts'
import type {Jobs} from './job-limit.ts'
import type {Subject} from './runner.ts'

/** What a search may draw from. It follows from the engine's contract and the user's flags. */
export interface SearchSpace {
  faults: readonly FaultName[]
  replicas: number
  failoverMs: number
  /** Acknowledged records are fsynced. */
  fsyncs: boolean
  /** A partition can do without a majority of its replicas, as long as the metadata quorum is available. */
  hasIsr: boolean
  /** The layout is open: the engine has separate controllers, and the user has not chosen. */
  mayAddController: boolean
  hasControllers: boolean
  /** An external broker: network faults take seconds to confirm, and every further workload slows its restarts. */
  isSlow: boolean
  /** Its runs mostly wait for the broker's timeouts. */
  isLightweight: boolean
  has(need: Need): boolean
}

export function searchSpace(subject: Subject, faults: string): SearchSpace {
  const contract = contractOf(subject)
  const {rules} = contract
  const nodes = subject.options.nodes ?? Math.min(3, maxNodesOf(subject))
  const lacks: Lacks = {...lacksOfEngine(contract), ...lacksOfSize(nodes)}
  if (subject.settings?.links === 'direct') lacks.links = 'the links are direct (--set links=direct)'
  const fsyncs =
    lackedForSync(rules, subject.engineOptions?.properties ?? {}, subject.engineOptions?.release) === undefined
  return {
    faults: chooseFaults(faults, {fsyncs, fsyncsVotes: !rules.createsBeforeFsync, lacks}),
    replicas: Math.min(nodes, Number(subject.settings?.['default.replication.factor'] ?? 3)),
    failoverMs: rules.leaderWithinMs,
    fsyncs,
    hasIsr: rules.acksFromIsr === true,
    mayAddController:
      contract.separateControllers === true && subject.options.controllers === undefined && nodes < maxNodesOf(subject),
    isSlow: !contract.bundled,
    isLightweight: contract.lightweight === true,
    hasControllers: Boolean(subject.options.controllers),
    has: need => unmetNeed(lacks, [need]) === undefined,
  }
}

/** How many times the usual number of runs may share the CPUs, if they leave them idle. */
const OVERCOMMIT = {bundled: 3, lightweight: 6, other: 1}

/** How many runs of this engine fit on the machine. */
export function jobsFor(subject: Subject): Jobs {
  const {bundled, lightweight} = contractOf(subject)
  const kind = bundled ? 'bundled' : lightweight ? 'lightweight' : 'other'
  return {min: defaultJobs(kind), max: defaultJobs(kind, OVERCOMMIT[kind] * cpusAllowed())}
}
