// The harm that a check or a traced run has seen.

import type {Harm} from '../../base/contracts/crash-search.ts'
import type {NodeId} from '../../base/ids.ts'

export interface Violation {
  harm: Harm
  /** For display only. */
  message: string
  /** The additional workload that saw it. Absent: it concerns the whole program. */
  workload?: string
  /** The kinds of anomaly that this workload has seen, or how a check or a store has failed. */
  anomalies?: string[]
  /** A check has failed without saying why. */
  isSilent?: true
  nodes?: NodeId[]
  /** Only the disks of those nodes can have caused it. */
  isLocal?: boolean
  /** The ids of the acknowledged writes that are gone. */
  lost?: string[]
  /** For an adapter: the requests of the failed check without its reads, and then the one that has shown the harm. */
  requests?: string[]
  /** The lines of the program's output that explain it. */
  output?: string[]
  /** The program's own error message, on one line. */
  error?: string
  /** Its whole traceback or panic, for a bug report. */
  traceback?: string[]
}

export interface Failed {
  result: 'fail'
  /** At least one, and at most one for each workload. */
  violations: Violation[]
  /** The files for a finding's folder, by name: the program's output and the client's calls. */
  evidence(): Record<string, string>
}
