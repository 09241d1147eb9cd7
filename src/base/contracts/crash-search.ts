// What the crash search reports: its coverage, and each finding.

import type {NodeId} from '../ids.ts'
import type {Limit} from './limits.ts'
import type {FileSystemModel} from './power-loss.ts'
import type {SourceExcerpt, SourceLines} from './source-lines.ts'
import type {OpenReason, WorkItem} from './work.ts'

/** In a run folder: the labs and folders of its findings. */
export const CRASH_STATES_DIR = 'crash-states'

/** In a run folder: what a later run needs to continue its search. */
export const PROGRESS_FILE = 'search-progress.json'

/** Shell commands that take the place of a cluster. They run in a temporary directory, which is the simulated disk. */
export interface CrashCommand {
  /** What it leaves is durable. */
  setup?: string
  /** It is crashed at each of its file operations. */
  run: string
  /** Exits 0 if a crash state is acceptable. Its standard input is what `run` had printed before the crash. */
  check: string
  /** The time limit of each command. Default: 30 s. */
  timeoutMs?: number
  /** In a lab: the environment variables without which it refuses to run. */
  needsEnv?: readonly string[]
  adapter?: undefined
}

/** A store for which chronik supplies the workload and the check. */
export interface CrashAdapter extends Pick<CrashCommand, 'setup' | 'timeoutMs' | 'needsEnv'> {
  /** A shell command that answers one request on each line. It runs in the directory in which chronik is started. */
  adapter: string
  run?: undefined
  check?: undefined
}

export type CrashProgram = CrashCommand | CrashAdapter

/** From `--continue`. */
export interface Continuation {
  /** The first with the same program and settings is continued. Merged shards have several files. */
  candidates: Array<{name: string; files: string[]}>
  /** Without such a run, a new search begins. */
  orStart: boolean
}

/** How a crash state comes about. `all-nodes`: every node is killed when it reaches the site. */
export const CRASH_FAULTS = ['kill', 'power-loss', 'error', 'all-nodes'] as const
export type CrashFault = (typeof CRASH_FAULTS)[number]

/** What a crash did. `exit`: a node exits or refuses its disk. `unavailable`: a slow machine can cause it too. */
export const HARMS = ['loss', 'wrong-data', 'forgotten-vote', 'exit', 'unavailable'] as const
export type Harm = (typeof HARMS)[number]

/** The events in the life of a Raft node. Each has a script of that name, and they are traced in this order. */
export const RAFT_EVENTS = [
  'vote',
  'snapshot',
  'log conflict',
  'paused leader',
  'returning leader',
  'correlated crash',
  'absent follower',
] as const
export type RaftEvent = (typeof RAFT_EVENTS)[number]

/** Selects crash states. An absent field matches all. */
export interface CrashSelector {
  /** The traced run: `main`, a workload or a Raft event, such as `queue`, `queue with one replica` or `vote`. */
  script?: string
  /** As `chronik fault points` prints it, such as `rename` or `open(O_TRUNC)`. */
  call?: string
  /** The pattern of the site's files, such as `*.log`. */
  file?: string
  /** The phase of the trace, such as `writes` or `recovery`. If the site is not in that phase, all are tried. */
  during?: string
  fault?: CrashFault
  /** Makes it a regression test, which tries the crash of this bug first, and then searches further. */
  finding?: ExpectedFinding
}

/**
 * A part of an operation that can reach the disk, or not, by itself. `length`: what an append adds to its file with one
 * page. `last block`: the block that a truncation writes, without the new length.
 */
export interface ChangePart {
  unit: 'page' | 'sector' | 'length' | 'last block'
  index: number
}

/** One change of a site. `nth` counts the site's operations backwards from the crash, from 0. */
export interface SiteChange {
  site: string
  nth: number
  part?: ChangePart
  /** It is a synchronous write that has not returned. */
  isInProgress?: boolean
}

/** What the search that found a bug has seen of the program. */
export interface OriginalProgram {
  sites: string[]
  /** The bugs that it has found. `finding save` of 0.6.0 writes this field, which excuses nothing now. */
  bugs?: string[]
}

/** The bug of a regression test, with the site of its guilty operation. */
export interface TestedBug {
  cause?: string
  call?: string
  file?: string
  harm?: Harm
}

/** A bug as `crash-points` has found it. Sites are written as `rename manifest`. */
export interface ExpectedFinding {
  harm: Harm
  /** As in the bug's signature. */
  cause?: string
  resembles?: string
  /** The site at which the crash happened, if that is not the selected one. */
  crashAt?: string
  /** The sites of the operations just before and after the crash. Similar occurrences are tried first. */
  between?: [string, string]
  /** How many operations at the site of the crash had come before. That one is tried first. */
  occurrence?: number
  /** A repeat of the crash has passed, so one pass of it does not show a fix. */
  isIntermittent?: boolean
  /** The injected error has also failed the next calls of its site. */
  isLasting?: boolean
  /** The site whose operations a power loss has discarded, and the kind of that loss. */
  lost?: string
  variant?: string
  /** The change that was lost alone, or kept alone. */
  change?: SiteChange
  /** Tells the operations that the program had already from those that a fix has added. */
  original?: OriginalProgram
  /** The model that its state needs, if that is not the default. */
  fileSystem?: FileSystemModel
  /** How many writes must follow the recovery, if more than usual. */
  writes?: number
  /** The crash from which the program was recovering. Empty: it had stopped cleanly. */
  after?: CrashSelector
}

/** `unknown`: a state was tried, but its check gave no verdict. `screened`: it has passed on a lone node only. */
export type FaultCoverage = 'passed' | 'screened' | 'failed' | 'unknown' | 'not tried'

/** The result on disks that only a wrong program could leave. `fails`: the test has noticed. */
export type ControlResult = 'fails' | 'passes'

/** Whether the test could have failed. An absent field was not tried. */
export interface Sensitivity {
  /** With every file emptied at the end of the run. */
  emptied?: ControlResult
  /** After power losses, as if the program had made no sync. */
  withoutSyncs?: ControlResult
  /** For a command: on the disk from before its run, with what that run has printed. */
  withoutChanges?: ControlResult
}

export interface SiteCoverage {
  call: string
  file: string
  /** A fault that does not apply to the site is absent. */
  faults: Partial<Record<CrashFault, FaultCoverage>>
  /** After power losses, as if the program had made no sync at this site. `passes`: it is redundant or not tested. */
  withoutSync?: ControlResult
}

export interface EventCoverage {
  name: string
  isReached: boolean
  /** What has confirmed it, or why it was not reached. */
  detail: string
  /** Why it was not reached. Absent if it was. */
  reason?: OpenReason | 'not applicable'
  /** The crash states of its script that the cluster has checked. */
  states: number
  /** Some were left, for lack of time or after a failure. */
  isCutShort?: true
}

export interface CrashCoverage {
  /** Of a regression test that has searched wherever its bug could still show. */
  regression?: TestedBug
  /** The states that were checked on the whole cluster, and those on the crashed node alone. */
  states: number
  screened?: number
  /** The required work, and how each item has ended. */
  work: WorkItem[]
  /** Which crash states were required. Absent: the search makes no claim about the whole program. */
  extent?: 'every state' | 'each kind of state'
  sensitivity?: Sensitivity
  /** What the verdict does not cover. */
  limits?: Limit[]
  /** A state has counted if one of these allows it. Absent without power losses. */
  fileSystems?: FileSystemModel[]
  /** The number of warnings of a damaged node whose cluster recovers. */
  hiddenDamage?: number
  /** The required scripts that were not traced, so that their sites are not listed. */
  untraced?: string[]
  /** The scripts that a pass does not need, and for which there was no time or no usable trace. */
  skipped?: string[]
  sites: SiteCoverage[]
  /** Raft's events. Absent for a single node. */
  events?: EventCoverage[]
  /** File operations that the engine's description or settings imply, and that no trace had. */
  absent?: string[]
  /** The number of sites at which a kill and, where it applies, a power loss have passed or failed. */
  covered: number
  /** The pairs of a site and a stack in the traces of scripts, and how many of them have had those two crashes. */
  stacks?: {pairs: number; tried: number}
  /** Required crash states or errors are open, although every site is covered. */
  hasUntriedOperations?: true
  /** The program writes through Linux AIO, into which no error is injected. */
  usesAio?: true
  /** An estimate of the time limit that would do all required work. Absent: none is left for lack of time. */
  neededMs?: number
  /** `sites` lists only those of this shard. */
  shard?: {index: number; count: number}
  /** The sites in this shard's traces that belong to other shards, whose own traces may lack them. */
  leftToOthers?: Array<Omit<SiteCoverage, 'faults'>>
  /** Of merged shards: those without a coverage. */
  missingShards?: number[]
  /** The runs that it continues. No other field includes their results. */
  earlier?: {runs: number; states: number; screened: number}
}

/** A file operation near a crash. */
export interface OperationAtCrash {
  /** Its position in the node's trace. Operations that do not matter are left out. */
  index: number
  call: string
  path: string
  /** `write 000001.log: 61 bytes at 4,096` */
  text: string
  /** `kept`: not durable, but present in this state. `failed`: by an injected error. `later`: after the crash. */
  outcome: 'durable' | 'kept' | 'discarded' | 'torn' | 'failed' | 'later'
  isCause?: true
  /** For an adapter: the request that was in progress. */
  request?: string
  /** The response to that request, if this is its last operation, and it came before the crash. */
  response?: string
}

/** A file that the interrupted update has changed, or that the crash has damaged. */
export interface FileAtCrash {
  path: string
  /** The offset at which the excerpts begin. */
  excerptAt: number
  /** At the last response before the guilty operation. Each version is absent if the file did not exist. */
  before?: FileVersion
  /** After a power loss: the file as the program had written it. */
  written?: FileVersion
  after?: FileVersion
  /** The first and the last byte in which `after` differs from `written`, or after a kill from `before`. */
  differs?: {from: number; to: number}
}

export interface FileVersion {
  bytes: number
  /** Printable ASCII, with `·` for a zero and `¤` for any other byte. It is empty if it may have a secret. */
  excerpt: string
}

/** Where the program has made an operation of a finding. */
export interface OperationCode extends SourceLines {
  /**
   * `error`: the call that has failed, if the guilty one is another. `handler`: the harmful operation of the error
   * handler. `recovery`: the operation of the failed recovery on the guilty file. `crash`: no operation, but the
   * place at which the program has panicked or thrown.
   */
  role: 'guilty' | 'lost' | 'error' | 'handler' | 'recovery' | 'crash'
  call: string
  /** The lines around one of the frames, if its source file is on this machine. */
  source?: SourceExcerpt
}

export interface FailedCell {
  call: string
  file: string
  fault: CrashFault
}

export interface CrashFinding {
  /** The cause whose prediction has held. Absent: none has. */
  cause?: string
  /** The site of the guilty operation. Absent: none was found. */
  call?: string
  file?: string
  isPossibleOnExt4: boolean
  /** Selects its crash states in `crashStates.check`. */
  selector: object
  /** Absent: it was not classified. */
  harm?: Harm
  /** The models that allow its state. */
  fileSystems: FileSystemModel[]
  /** How often its state was tried, and how often it failed. */
  repeats: {tried: number; failed: number}
  /** Only a lone node shows it, and the cluster does not. */
  isRepaired?: true
  /** The program had acknowledged nothing yet. Such findings are listed last. */
  isBeforeFirstAcknowledgement?: true
  /** The id of the entry in docs/findings.md that it matches. */
  known?: string
  /** The node whose `operations` are listed, in the order of its trace. */
  node?: NodeId
  operations: OperationAtCrash[]
  /** Up to three frames for each operation. */
  code?: OperationCode[]
  files?: FileAtCrash[]
  /** The sites and faults whose failures it explains. */
  cells: FailedCell[]
  /** For an adapter: the number of requests before the first crash, besides the first `open` and the reads. */
  requests?: number
}
