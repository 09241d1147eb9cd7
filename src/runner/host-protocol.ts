import type {AppSpec} from '../app/spec.ts'
import type {Need} from '../contracts/capabilities.ts'
import type {EngineName, EngineOptions, SafeSetting} from '../contracts/engine.ts'
import type {HardStateFound} from '../judge/evidence.ts'
import type {RecordCounts} from '../judge/record-counts.ts'
import type {DataLoss, Result, Verdict} from '../judge/verdict.ts'
import type {NemesisSpec} from '../lab/api.ts'
import type {Advice, Impact} from '../lab/incidents.ts'
import type {ClusterPlace} from '../supervisor/registry.ts'
import type {PromiseName} from './promise.ts'

/**
 * What the suite host is asked to run: one JSON line on its standard input. The line `interrupt` asks it to end early;
 * the end of its input too.
 */
export interface HostRequest {
  /** Path of the lab's module: built-in (.mjs) or a user's (.ts, .js, .mjs). */
  module: string
  /** What a built-in suite needs from the cluster. */
  requires?: readonly Need[]
  /** The run folder: history.jsonl and nodes/ are written by the host. */
  runDir: string
  /** When the run began, on the wall: its times are told from there on. */
  startedWallMs: number
  seed: string
  /** Undefined: a scratch cluster. */
  cluster?: ClusterPlace
  nodes?: number
  controllers?: number
  engine?: EngineName
  engineOptions?: EngineOptions
  plant?: string
  /** Every kill is a power loss too; a scratch cluster gets lossy disks. */
  powerLoss?: boolean
  /** Undefined: the engine's own. */
  promise?: PromiseName
  rate?: number
  /** The acks of `topics.writer`. */
  acks?: 'all' | '1'
  /** Only these steps, by title; the others are passed over. */
  only?: string[]
  /** Engine and topic defaults of a scratch cluster; they win over the lab's. */
  settings?: Record<string, number | string | boolean>
  /** The program that is put on trial. */
  app?: AppSpec & {nemesis?: NemesisSpec}
  /** The user's limit for the whole run, which replaces the one for the start of a scratch cluster. */
  withinMs?: number
  failFast: boolean
  /** Keep data and logs of the nodes even when all passed. */
  keepAlways: boolean
  who: {name: string; pid: number}
}

/** One check as it was judged, with its place in the run: `3.2`. */
export interface NumberedVerdict extends Verdict {
  number: string
}

export interface StepReport {
  number: number
  title: string
  result: Result
  /** When it began: milliseconds of the lab's clock, as in history.jsonl. */
  atMs?: number
  tookMs: number
  /** Words behind the line: `election 158 ms, writes blocked 190 ms`. */
  note: string
  checks: NumberedVerdict[]
  loss?: DataLoss
  impact?: Impact
  advice?: Advice
}

/** Before (disk) and after (node) of one node's HardState in the metadata group. */
export interface BeforeAfter {
  node: number
  before?: Pick<HardStateFound, 'term' | 'vote' | 'commit' | 'file' | 'at' | 'bytes'>
  after?: {term: number; vote?: number; commit?: number}
}

export interface LoadReport {
  topic: string
  /** Writes a second that were asked for. */
  rate: number
  /** Writes a second that were sent, from the first to the last of them. */
  sentPerSecond?: number
  sent: number
  acknowledged: number
  failed: number
  undecided: number
  readBack: number
}

export interface ClusterReport {
  scratch: boolean
  name: string
  nodes: number
  /** How many of the nodes are separate controllers. */
  controllers?: number
  engine: string
  release?: string
  /** The settings in force that are not defaults, or that affect durability. Secrets are redacted. */
  settings?: Record<string, string>
  /** One sentence for each setting that is known to be unsafe. */
  warnings?: string[]
  /** What became of the user's settings. */
  notes?: string[]
  /** The program that was on trial: as it was typed, and how often it ran. */
  program?: {command: string; instances: number; inputs?: string[]; outputs?: string[]}
  /** No cluster at all: directories of a run made elsewhere were judged. */
  directories?: {before: string; after: string}
}

/** What the suite host says, one JSON line each, on file descriptor 3. */
export type HostLine =
  | {say: 'lab'; name: string; phase?: number; proves: string; steps?: number; withinMs?: number}
  | {say: 'cluster'; cluster: ClusterReport}
  | {say: 'step'; number: number; title: string; atMs?: number}
  | {say: 'progress'; text: string}
  | {say: 'verdict'; step: number; verdict: NumberedVerdict}
  | {say: 'stepDone'; step: StepReport}
  /** For how long processes of the run had to wait for a CPU so far. */
  | {say: 'withheld'; ms: number}
  | {
      say: 'end'
      times: Record<string, number>
      load?: LoadReport
      records?: RecordCounts
      loss?: DataLoss
      /** The settings that could be changed to prevent a loss. */
      remedies?: {unsafe: SafeSetting[]; fsync?: string}
      findings?: string[]
      table: BeforeAfter[]
      withheldMs?: number
      interrupted: boolean
      /** Processes of the scratch cluster that were ended. */
      stopped: number
      /** A named cluster that could not be healed from here: its supervisor does it. */
      notGivenBack?: true
      /** Why the run ended before the lab did. */
      error?: {code: string; message: string; exitCode: number; next?: string}
    }
