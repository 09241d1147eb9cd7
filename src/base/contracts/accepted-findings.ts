// The findings that a team has decided to live with, as its committed file lists them.
import type {Harm} from './crash-search.ts'
import type {FileSystemModel} from './power-loss.ts'
import type {RestartCase} from './restart-case.ts'

/** The usual name of that file, at the top of a project. */
export const ACCEPTED_FILE = 'chronik-accepted.json'

export const SIGNATURE_FAULTS = ['kill', 'power-loss', 'error'] as const

/** It stands between a function of a call path and its caller. */
export const CALLER_SEPARATOR = ' < '

/** What identifies a finding of the crash search in other traces. */
export interface CrashSignature {
  /** The pattern of the guilty operation, if that is also the tested cause. */
  cause?: string
  /** That pattern otherwise. Without either field, no operation is guilty, and the site is that of the crash. */
  resembles?: string
  /** The site of the guilty operation. Absent: a restart after a clean stop fails. */
  call?: string
  file?: string
  fault: (typeof SIGNATURE_FAULTS)[number]
  harm: Harm
  workload?: string
  /** The kinds of anomaly that the check has reported. */
  anomalies?: string[]
  /** The kinds of request whose data it loses, such as `delete`. An entry without it accepts all. */
  requests?: string[]
  /** The kinds of request that make the guilty operation. An entry without it accepts all. */
  during?: string[]
  /** The functions that lead to that operation, such as `save < compact < main`. An entry without it accepts all. */
  callPaths?: string[]
  /** A search does not meet it every time, so its entry does not expire. */
  intermittent?: true
  /** The program had acknowledged nothing yet. */
  beforeFirstAcknowledgement?: true
}

/** The parts of a signature that are the same in every script of the search. An absent part must be absent. */
export interface KnownSignature
  extends Required<Pick<CrashSignature, 'cause' | 'call' | 'file' | 'fault'>>,
    Pick<CrashSignature, 'beforeFirstAcknowledgement'> {
  harms: readonly Harm[]
  /** The innermost functions of the call path. */
  callPath: string
}

/** A bug that docs/findings.md lists, in the program under test. */
export interface KnownFinding {
  id: string
  text: string
  signature: KnownSignature
}

/** What identifies a finding of `verify restart`. */
export interface RestartSignature {
  /** Their kinds, without names and numbers. */
  differences: string[]
  case: RestartCase
}

/** What identifies a finding of a suite, a lab, a session, rapid faults or a schedule. */
export interface CheckSignature {
  /** The check with which the finding begins. */
  check: string
  /** What that check has seen, without numbers: the broken rule, the node's error, the kinds of anomaly, or harms. */
  anomalies?: string[]
  /** Of an exit: the functions on its stack, such as `save < compact < main`. An entry without it accepts all. */
  callPaths?: string[]
  /** The suite or lab. Absent: rapid faults or a schedule. */
  suite?: string
  /** Its step, if many bugs fail the check in this way. `*` replaces numbers. */
  step?: string
  /** Under random faults, if many bugs fail the check in this way. The entry applies only to runs with this seed. */
  seed?: string
  /** The other failures of the run, each as its check and what that has seen. */
  consequences?: string[]
}

export type Signature = CrashSignature | RestartSignature | CheckSignature

/** The runs to which an entry applies. An absent field stands for the default, and not for all values. */
export interface AcceptedScope {
  engine?: string
  fileSystem?: FileSystemModel
}

export type AcceptedFinding<Of extends Signature = Signature> = Of &
  AcceptedScope & {
    /** Empty: the entry does not count. */
    reason: string
    /** For the reader only. */
    title?: string
    /**
     * The flags of the search that has found it. It applies only to searches with the same ones. Absent, as when the
     * flags hold a secret: it applies to every program.
     */
    program?: string
    /** A search does not meet it every time, so it does not expire. */
    intermittent?: true
  }

/** The entries of a file that apply to one run. */
export interface AcceptedList {
  file: string
  scope: AcceptedScope
  entries: readonly AcceptedFinding[]
  /** They accept nothing, and only explain a failure. */
  ofOtherPrograms?: readonly AcceptedFinding[]
  /** The run adds its findings to the file, so none of them may hide another either. */
  isWritten?: boolean
}

/** What a run has made of its list. */
export interface AcceptedReport extends Pick<AcceptedList, 'file' | 'scope'> {
  /** The entries that no finding has matched. */
  unmatched: AcceptedFinding[]
  /** Those of them that the run would have shown. Each fails it. */
  gone: AcceptedFinding[]
}
