/** A row of docs/findings.md, which the long part `findings` runs. */
export interface Finding {
  /** `crash-points` prints the same id if src/engines/known-findings.ts has it. */
  id: string
  /** With the release that shows it. */
  program: string
  /** `new`: no report was found upstream. `documented`: the program's makers intend it, or have chosen the default. */
  kind: 'new' | 'known' | 'documented'
  /** In Markdown. */
  text: string
  /** The report or design document, with its author if that is known. */
  upstream?: string
  /** Absent: it needs an engine file or an adapter that chronik does not ship. */
  reproduction?: Reproduction
  needsAdapter?: true
  control?: Control
}

export interface Reproduction {
  /** What follows `chronik`. Words are separated by spaces. */
  command: string
  env?: Record<string, string>
  /** A program that must be on PATH. */
  needs?: string
  /** It matches the output of a run that shows the finding. */
  shows: RegExp
  /** Default: 1. A permitted loss exits 0. */
  exitCode?: 0
  /** It depends on timing, so it need not show in every run. */
  isIntermittent?: true
}

/** A release or a setting that does not show the finding. */
export interface Control {
  /** In Markdown. */
  text: string
  /** A run that must not show the finding. */
  command?: string
  /** That run may fail for another finding. Each of its failed checks must then match this. */
  mayFail?: RegExp
  /** The finding's own run tries the control, and then its output matches this. */
  inSameRun?: RegExp
}

/** How many runs have shown a finding. */
export interface Rate {
  shown: number
  runs: number
}
