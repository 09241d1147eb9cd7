import type {Claim} from '../base/contracts/claims.ts'
import type {CrashCoverage} from '../base/contracts/crash-search.ts'
import type {SafeSetting} from '../base/contracts/engine.ts'
import type {Limit} from '../base/contracts/limits.ts'
import type {RapidCounts} from '../base/contracts/rapid-faults.ts'
import type {OpenItem} from '../base/contracts/work.ts'
import type {RecordCounts} from '../checks/record-counts.ts'
import type {DataLoss, Judgement} from '../checks/verdict.ts'
import type {BeforeAfter, ClusterReport, GivenSettings, LoadReport, NumberedVerdict, StepReport} from './results.ts'

/** The events of the suite host: one JSON line each, on file descriptor 3. */
export type HostLine =
  /** `seed` is present if it replaces the one that was drawn for the run. */
  | {say: 'lab'; name: string; phase?: number; proves: string; steps?: number; withinMs?: number; seed?: string}
  | {say: 'cluster'; cluster: ClusterReport}
  /** Replaces the settings of `cluster` with those of the crash search's clusters. */
  | {say: 'settings'; given: GivenSettings}
  | {say: 'step'; number: number; id?: string; title: string; atMs?: number}
  | {say: 'progress'; text: string}
  /** A wait has lasted ten seconds. `text` names the condition, and follows the words "waiting for". */
  | {say: 'waiting'; text: string}
  /** The run needs up to this much more time than its lab has declared. */
  | {say: 'extend'; ms: number}
  | {say: 'verdict'; step: number; verdict: NumberedVerdict}
  /** A search prints this verdict at once. It may change, and `verdict` gives it later with the same number. */
  | {say: 'show'; verdict: NumberedVerdict}
  /** A search has seen this failure once, and has yet to confirm and diagnose it. */
  | {say: 'suspect'; text: string}
  /** A regression test goes on to the whole search that this key identifies. */
  | {say: 'widerSearch'; key: string}
  /** Replaces the last such line. `pending`: findings that are no verdicts yet, to report if the host dies. */
  | {say: 'search'; coverage: CrashCoverage; pending: Array<{title: string; judgement: Judgement; number?: string}>}
  | {say: 'stepDone'; step: StepReport}
  /** How long the run has waited for a CPU, how much idle time it has skipped, and why it has not skipped more. */
  | {
      say: 'clock'
      withheldMs: number
      skippedMs: number
      whyRealTime?: string
      skippedByOptIn?: true
      mostlyIdle?: {files: string[]}
    }
  | {
      say: 'end'
      times: Record<string, number>
      load?: LoadReport
      faults?: string[]
      rapidFaults?: RapidCounts
      leftOpen?: OpenItem[]
      claims?: Claim[]
      records?: RecordCounts
      loss?: DataLoss
      /** The settings that could be changed to prevent a loss. */
      remedies?: {unsafe: SafeSetting[]; fsync?: string}
      findings?: string[]
      limits?: Limit[]
      table: BeforeAfter[]
      /** By the number of each failure: whether its nodes have recovered since. */
      afterwards?: Record<string, string[]>
      /** An error or `--fail-fast` has ended the lab before its last step. */
      hasEndedEarly?: boolean
      interrupted: boolean
      /** Processes of the scratch cluster that were ended. */
      stopped: number
      /** An existing cluster that the suite host could not heal. Its supervisor does that. */
      notGivenBack?: true
      /** Why the run ended before the lab did. */
      error?: {code: string; message: string; exitCode: number; next?: string}
    }
