// A finding is a failed verdict that stands for one bug.

/** In the folder of a run. The crash search has a folder of its own. */
export const FINDINGS_DIR = 'findings'

/** What the findings of all searches have in common. */
export interface Finding {
  /** Its folder, relative to that of the run. It has `report.md`, and the regression test is beside it. */
  dir?: string
}

/** A finding of rapid faults, or of a schedule such as those of `explore`. */
export interface FaultFinding extends Finding {
  isRapid?: true
  /** The numbers of the run's other failures, which count as its consequences. */
  consequences: string[]
}
