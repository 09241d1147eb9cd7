/** A row of docs/findings.md. The files in test/findings run each row that has a `reproduction`. */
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
  /** A command that shows the finding in every run. */
  reproduction?: Reproduction
  /** Where no such command is known: what follows `chronik` in a search that shows the finding in some runs. */
  search?: string
  /** A finding with neither command needs an engine file or an adapter that chronik does not ship. */
  needsAdapter?: true
  /** What follows `chronik` to show it with an engine file. Default: `verify crash-points`. */
  withEngineFile?: string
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
}

/** A release or a setting that does not show the finding. */
export interface Control {
  /** In Markdown. */
  text: string
  /** A run that must pass, and must not show the finding. */
  command?: string
  /** The finding's own run tries the control, and then its output matches this. */
  inSameRun?: RegExp
}

/** The command that runs the lab of a finding. `engine` may be followed by further flags. */
export function example(id: string, engine: string): string {
  return `verify examples/findings/${id}.ts -e ${engine}`
}
