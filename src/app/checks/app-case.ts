import type {Judgement} from '../../checks/verdict.ts'
import type {Account} from './account.ts'
import type {AppEvidence} from './evidence.ts'

/** A running instance that is no longer a member of this consumer group. */
export interface Dropout {
  instance: number
  group: string
}

/** The step that is judged, and the rules that apply. */
export interface AppCase {
  seen: AppEvidence
  /** All accounts of the run: a fault can also lose or repeat the work of an earlier step. */
  accounts: readonly Account[]
  /** The number of the step's first input. */
  first: number
  /** Inputs that an earlier step has reported as missing. */
  reported?: ReadonlySet<number>
  /** When the step began. */
  fromMs: number
  /** A service without inputs keeps writing: what it sent after this time is not judged yet. */
  untilMs?: number
  duplicatesAllowed: boolean
  anyOrder?: boolean
  /** Writes failed for good, so the service may stop, or set inputs aside. */
  hadRejection?: boolean
  /** How long the service made no progress before the wait was given up. Undefined: it finished. */
  stoodMs?: number
  /** Instances whose work the others took over, and that did not rejoin in this time. */
  dropouts?: {instances: readonly Dropout[]; waitedMs: number}
  /** The last error, if no input was acknowledged after the fault. */
  rejected?: string
  /** Lines of `--sent` that are in no output topic. */
  unsent?: readonly string[]
}

export type AppCheck = (about: AppCase) => Judgement
export type AppChecks = ReadonlyArray<{title: string; check: AppCheck}>

export function accountsOfStep({accounts, first}: AppCase): Account[] {
  return accounts.filter(a => a.input.number >= first)
}
