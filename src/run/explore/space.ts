import {type Lacks, lacksOfEngine, lacksOfSize, type Need, unmetNeed} from '../../base/contracts/capabilities.ts'
import {hasShortTimeouts, RAPID_FAULTS_NEED, type RapidPattern} from '../../base/contracts/rapid-faults.ts'
import {GENERATED_CALLS, type WorkloadName} from '../../base/contracts/workload-names.ts'
import {UsageError} from '../../base/errors.ts'
import type {CrashPoint} from '../../base/io/crash-points.ts'
import type {FaultName} from '../../cluster/faults/catalogue.ts'
import {contractOf, generatedCallNamesOf, maxNodesOf, variedSettingsOf} from '../../engines/index.ts'
import {supportedPatterns} from '../../lab/rapid/patterns/round.ts'
import {BUILT_IN_WORKLOADS} from '../../workloads/built-in.ts'
import {lackedForSync} from '../promise.ts'
import {chooseFaults} from './fault-kinds.ts'
import type {Subject} from './runner.ts'

/** What a search may draw from. It follows from the engine's contract and the user's flags. */
export interface SearchSpace {
  faults: readonly FaultName[]
  /** Some runs have rapid faults, or all of them if there are no other `faults`. */
  hasRapidRuns: boolean
  rapidPatterns: readonly RapidPattern[]
  /** The spaces of the other sizes that a run may have. Each of those has `drawnNodes`. */
  otherSizes: readonly SearchSpace[]
  drawnNodes?: number
  replicas: number
  failoverMs: number
  /** Acknowledged records are fsynced. */
  fsyncs: boolean
  /** Why the default faults lack the power loss that would test that. */
  whyNoPowerLoss?: string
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
  /** The values that each of the broker's own settings may get. */
  brokerSettings: Readonly<Record<string, readonly string[]>>
  lacks: Lacks
  has(need: Need): boolean
  /** The features of a workload that a run may have or lack. */
  callsOf(workload: WorkloadName): readonly string[]
}

interface Installed extends Pick<SearchSpace, 'brokerSettings'> {
  generatedCalls: readonly string[]
}

const NOTHING_INSTALLED: Installed = {brokerSettings: {}, generatedCalls: []}
const USUAL_SIZE = 3
const OTHER_SIZES = [1, 5]

/** The name of rapid faults in `--faults`. */
export const RAPID = 'rapid'

/** The names of all that a search injects, as in `--faults`. */
export function enabledFaults({faults, hasRapidRuns}: SearchSpace): readonly string[] {
  return hasRapidRuns ? [...faults, RAPID] : faults
}

/** As `searchSpace`, with what only the installed broker can tell. */
export async function searchSpaceOf(subject: Subject, faults: string): Promise<SearchSpace> {
  const [brokerSettings, generatedCalls] = await Promise.all([variedSettingsOf(subject), generatedCallNamesOf(subject)])
  return searchSpace(subject, faults, {brokerSettings, generatedCalls})
}

/** `faults` is the value of `--faults`. The cluster has the size that the user has chosen, or else three nodes. */
export function searchSpace(subject: Subject, faults: string, installed: Installed = NOTHING_INSTALLED): SearchSpace {
  const {controllers, nodes} = subject.options
  const most = maxNodesOf(subject)
  const usual = spaceOfSize(subject, nodes ?? Math.min(USUAL_SIZE, most), faults, installed)
  if (nodes !== undefined || controllers !== undefined) return usual
  const {minNodes = 1} = contractOf(subject)
  const sizes = OTHER_SIZES.filter(size => size >= minNodes && size <= most && most >= USUAL_SIZE)
  return {...usual, otherSizes: sizes.flatMap(size => otherSize(subject, size, faults, installed))}
}

/** Empty if a fault that the user has named needs more nodes. */
function otherSize(subject: Subject, nodes: number, faults: string, installed: Installed): SearchSpace[] {
  try {
    return [{...spaceOfSize(subject, nodes, faults, installed), drawnNodes: nodes}]
  } catch (error) {
    if (error instanceof UsageError) return []
    throw error
  }
}

function spaceOfSize(subject: Subject, nodes: number, faults: string, installed: Installed): SearchSpace {
  const contract = contractOf(subject)
  const {rules} = contract
  const lacks: Lacks = {...lacksOfEngine(contract), ...lacksOfSize(nodes)}
  if (subject.settings?.links === 'direct') lacks.links = 'the links are direct (--set links=direct)'
  const has = (need: Need): boolean => unmetNeed(lacks, [need]) === undefined
  const fsyncs =
    lackedForSync(rules, subject.engineOptions?.properties ?? {}, subject.engineOptions?.release) === undefined
  const names = faults.split(',')
  const others = names.filter(name => name !== RAPID).join(',')
  const isRapidNamed = names.includes(RAPID)
  const noRapid = unmetNeed({...lacks, ...lacksOfSize(nodes, subject.options.controllers)}, RAPID_FAULTS_NEED)
  if (isRapidNamed && noRapid) throw new UsageError(`Rapid faults are not available: ${noRapid.reason}.`)
  const promise = {fsyncs, fsyncsVotes: !rules.createsBeforeFsync, lacks}
  const replicasMax = has('partition-leaders') ? Number(subject.settings?.['default.replication.factor'] ?? 3) : nodes
  return {
    faults: isRapidNamed && others === '' ? [] : chooseFaults(others, promise),
    hasRapidRuns: isRapidNamed || (names.includes('default') && !noRapid),
    rapidPatterns: supportedPatterns(has, rules),
    otherSizes: [],
    replicas: Math.min(nodes, replicasMax),
    failoverMs: rules.leaderWithinMs,
    fsyncs,
    whyNoPowerLoss: fsyncs && names.includes('default') ? lacks['power-loss'] : undefined,
    hasIsr: rules.acksFromIsr === true,
    mayAddController:
      contract.separateControllers === true && subject.options.controllers === undefined && nodes < maxNodesOf(subject),
    isSlow: !hasShortTimeouts(rules.leaderWithinMs),
    isLightweight: contract.lightweight === true,
    hasControllers: Boolean(subject.options.controllers),
    crashPoints: contract.crashPoints ?? [],
    brokerSettings: installed.brokerSettings,
    lacks,
    has,
    callsOf: name => (name === GENERATED_CALLS ? installed.generatedCalls : (BUILT_IN_WORKLOADS[name].features ?? [])),
  }
}
