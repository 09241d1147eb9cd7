// The claims of a run, as its table, its open work and its limits.
import {CLAIM_TITLES, type Claim} from '../base/contracts/claims.ts'
import type {Limit} from '../base/contracts/limits.ts'
import type {OpenItem} from '../base/contracts/work.ts'

const PREFIXES: Record<Claim['result'], string> = {
  tested: '',
  open: 'OPEN: ',
  waived: 'waived: ',
  'not applicable': 'n/a: ',
}

export interface WithClaims {
  claims?: readonly Claim[]
  counts?: {passed: number}
}

/** A title and a text for each claim. */
export function claimTable({claims = [], counts}: WithClaims): Array<[title: string, text: string]> {
  // A run needs something that has passed, also with a waiver.
  const mayPass = counts?.passed !== 0
  return claims.map(({id, reason, result, text}) => {
    const wayOut = reason === 'not tested' && mayPass ? `. To pass without this test, add --waive ${id}` : ''
    return [CLAIM_TITLES[id], `${PREFIXES[result]}${text}${wayOut}`]
  })
}

export function openClaims(claims: readonly Claim[] = []): OpenItem[] {
  return claims.flatMap(({id, reason, text}) =>
    reason ? {kind: 'claim', name: CLAIM_TITLES[id], result: 'open', reason, detail: text} : [],
  )
}

/** The last line of a run names its limits, and so does that of several runs. */
export function waivedClaims(claims: readonly Claim[] = []): Limit[] {
  return claims.flatMap(({id, result, text}) =>
    result === 'waived' ? {id: 'waived', what: `${CLAIM_TITLES[id]} (waived)`, why: `It was waived: ${text}.`} : [],
  )
}
