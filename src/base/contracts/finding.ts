// A finding is a failure that stands for one bug. Every failed verdict begins a finding, or belongs to one.
import type {CrashFinding} from './crash-search.ts'
import type {RestartFinding} from './restart-case.ts'

/** In the folder of a run. The crash search has a folder of its own. */
export const FINDINGS_DIR = 'findings'

/** What has shown the bug, and so what its regression test repeats. */
export type FindingCase =
  | {of: 'crash'; details: CrashFinding}
  | {of: 'restart'; details: RestartFinding}
  /** Rapid faults, or a schedule such as those of `explore`. */
  | {of: 'faults'; details: {isRapid?: true}}
  /** A whole suite, lab or session. */
  | {of: 'run'; details?: undefined}

export type Finding = FindingCase & {
  /** Names its regression test in a project. */
  name: string
  /** The numbers of the run's other failures that repeat it, or are likely to follow from it. */
  consequences: string[]
  /** Its folder, which has `report.md`, relative to that of the run. Absent: none was written. */
  dir?: string
  /** Its regression test, likewise. */
  test?: string
}
