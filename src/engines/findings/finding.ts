import type {KnownSignature} from '../../base/contracts/accepted-findings.ts'
import type {CrashFault, Harm} from '../../base/contracts/crash-search.ts'
import type {Outcome} from '../../checks/verdict.ts'

/** A row of docs/findings.md. The files in test/findings run each row that has a `reproduction` or a `programLab`. */
export interface Finding {
  id: string
  /** With the release that shows it. */
  program: string
  /** In Markdown. */
  text: string
  upstream: Upstream
  /** A command that shows the finding in every run. */
  reproduction?: Reproduction
  /** The same for a program that chronik does not ship: its lab in examples/programs is named after `id`. */
  programLab?: ProgramLab
  /** Where no such command is known: what follows `chronik` in a search that shows the finding in some runs. */
  search?: string
  control?: Control
  /** Present if the crash search labels this bug as known. The finding then needs a `reproduction`. */
  recognition?: Recognition
}

/** When the state of every row was last compared with its project. */
export const UPSTREAM_CHECKED_ON = '2027-01-09'

/**
 * What the program's own project knows. `sources` is in Markdown, and names reports, pull requests, commits or design
 * documents, each with its author if that is known.
 */
export type Upstream =
  /** `release` is the first that has the fix. Absent: the fix is merged, and not yet released. */
  | {state: 'fixed'; release?: string; sources: string}
  /** The fix is in a pull request or on a branch, and is not merged. */
  | {state: 'fix proposed'; sources: string}
  | {state: 'reported'; sources: string}
  /** `sources` names what only resembles the finding. */
  | {state: 'no report found'; sources?: string}
  /** The program's makers intend it, or have chosen the default. */
  | {state: 'documented'; sources?: string}

/**
 * Only a built-in engine reports its release, so only its bugs can be recognised. Copy the signature from the
 * `report.json` of the reproduction, and list only releases on which it was seen.
 */
export interface Recognition {
  engine: string
  releases: readonly string[]
  signature: KnownSignature
}

export interface Reproduction {
  /** What follows `chronik`. Words are separated by spaces. */
  command: string
  env?: Record<string, string>
  /** A program that must be on PATH. */
  needs?: string
  finds: Symptom
  /** Default: 1. A permitted loss exits 0. */
  exitCode?: 0 | 3
}

/** What the report of a run has if that run has met the finding. One verdict must have all of the given parts. */
export interface Symptom {
  /** Default: `fail`. */
  outcome?: Outcome
  check?: string
  /** The number of the verdict's step. */
  step?: number
  losesData?: true
  /** The diagnosis of a crash search. `file` is the pattern of the file that is at fault. */
  crash?: {fault: CrashFault; harm?: Harm; cause?: string; call?: string; file?: string}
  /** The kind of difference that `verify restart` has found. */
  difference?: string
  /** It matches the program's own message, or a value, that the verdict quotes. */
  quotes?: RegExp
}

export interface ProgramLab extends Symptom {
  /** The tool that installs the program. It must be on PATH. */
  needs: 'go' | 'cargo' | 'mvn' | 'python3' | 'npm' | 'micromamba' | 'apt-get'
}

/** A release or a setting that does not show the finding. */
export interface Control {
  /** In Markdown. */
  text: string
  /** A run that must pass, and must not show the finding. */
  command?: string
  /** The start of a change that the finding's own run advises, and whose rerun must lose nothing. */
  advice?: string
  /** The number of a step of the finding's own run that tries the control, and must pass. */
  step?: number
}

/** The command that runs the lab of a finding. `engine` may be followed by further flags. */
export function example(id: string, engine: string): string {
  return `verify examples/findings/${id}.ts -e ${engine}`
}

/** The script that installs a program of examples/programs, and runs the lab of a finding on it. */
export const PROGRAM_RUNNER = 'examples/programs/run.mjs'
