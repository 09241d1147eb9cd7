import type {KnownSignature} from '../../base/contracts/accepted-findings.ts'
import type {CrashFault, Harm} from '../../base/contracts/crash-search.ts'

/** A row of docs/findings.md. The files in test/findings run each row that has a `reproduction` or a `programLab`. */
export interface Finding {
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
  /** The same for a program that chronik does not ship: its lab in examples/programs is named after `id`. */
  programLab?: ProgramLab
  /** Where no such command is known: what follows `chronik` in a search that shows the finding in some runs. */
  search?: string
  control?: Control
  /** Present if the crash search labels this bug as known. The finding then needs a `reproduction`. */
  recognition?: Recognition
}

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
  /** It matches the output of a run that shows the finding. */
  shows: RegExp
  /** Default: 1. A permitted loss exits 0. */
  exitCode?: 0 | 3
}

/** What the lab needs, and what the first check of its report that has not passed must have. */
export interface ProgramLab {
  /** The tool that installs the program. It must be on PATH. */
  needs: 'go' | 'cargo' | 'mvn' | 'python3' | 'npm' | 'micromamba' | 'apt-get'
  /** The diagnosis, if the lab is a crash search. `file` is the pattern of the file that is at fault. */
  crash?: {fault: CrashFault; harm: Harm; cause?: string; file?: string}
  /** It matches what the check has seen, such as the program's own error message. */
  seen: RegExp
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

/** The script that installs a program of examples/programs, and runs the lab of a finding on it. */
export const PROGRAM_RUNNER = 'examples/programs/run.mjs'
