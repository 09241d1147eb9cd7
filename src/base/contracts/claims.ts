// What a run must show in order to pass. docs/verdicts.md describes the claims.
import type {OpenReason} from './work.ts'

/** By their names in `--waive`, in the order of the table. */
export const CLAIM_TITLES = {
  kill: 'kill',
  'power-loss': 'power loss',
  'raft-rules': "Raft's rules",
  replicas: 'replicas',
  recovery: 'recovery',
} as const

export type ClaimId = keyof typeof CLAIM_TITLES
export const CLAIM_IDS = Object.keys(CLAIM_TITLES) as readonly ClaimId[]

/** A row of the table with which a run ends. Whether a tested claim has held is the result of its checks. */
export interface Claim {
  id: ClaimId
  /** `not applicable`: the program does not have or promise it. `waived`: it would be open without `--waive`. */
  result: 'tested' | 'open' | 'waived' | 'not applicable'
  /** How many times it could have failed. */
  occasions: number
  /** The evidence, or else why there is none. */
  text: string
  /** Present if it is open. */
  reason?: OpenReason
}
