// What the crash search reports: its coverage, and each finding.
import type {NodeId} from '../base/ids.ts'
import type {FileSystemModel} from './power-loss.ts'

/** How a crash state comes about. `all-nodes`: every node is killed when it reaches the site. */
export const CRASH_FAULTS = ['kill', 'power-loss', 'error', 'all-nodes'] as const
export type CrashFault = (typeof CRASH_FAULTS)[number]

/** `unknown`: a state was tried, but its check gave no verdict. */
export type FaultCoverage = 'passed' | 'failed' | 'unknown' | 'not tried'

export interface SiteCoverage {
  call: string
  file: string
  /** A fault that does not apply to the site is absent. */
  faults: Partial<Record<CrashFault, FaultCoverage>>
}

export interface CrashCoverage {
  states: number
  sites: SiteCoverage[]
  /** The number of sites at which a kill and, where it applies, a power loss have passed or failed. */
  covered: number
  /** An estimate of the time limit that would cover every site. Absent: all are covered. */
  neededMs?: number
  /** `sites` lists only those of this shard. */
  shard?: {index: number; count: number}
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
}

/** The optional fields after `selector` are absent in the runs of earlier releases. */
export interface CrashFinding {
  /** The class of the bug, and the site to blame. Absent: no cause was established. */
  cause?: string
  call?: string
  file?: string
  isPossibleOnExt4: boolean
  /** Selects its crash states in `crashStates.check`. */
  selector: object
  /** The models that allow its state. */
  fileSystems?: FileSystemModel[]
  /** How often its state was tried, and how often it failed. */
  repeats?: {tried: number; failed: number}
  /** The id of the entry in docs/findings.md that it matches. */
  known?: string
  /** Relative to the run folder. It has `report.md`, `start.sh`, and for each node its disk `nN` and `nN.log`. */
  dir?: string
  /** The node whose `operations` are listed, in the order of its trace. */
  node?: NodeId
  operations?: OperationAtCrash[]
}
