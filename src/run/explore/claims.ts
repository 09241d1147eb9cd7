// The claims that the runs of a search have left untested. They are open once for the search, and not for each run.
import type {Claim, ClaimId} from '../../base/contracts/claims.ts'
import {untestedClaim} from '../../checks/claims/index.ts'
import type {Report} from '../../report/report.ts'

/** Whether every check of the run has held, although it may have left a claim open. */
export function hasPassedChecks({counts, error, interrupted, open = [], result}: Report): boolean {
  if (result !== 'unknown' || error || interrupted) return result === 'pass'
  return open.length > 0 && open.every(({kind}) => kind === 'claim') && counts.passed > 0
}

export class SearchClaims {
  readonly #untested = new Map<ClaimId, Claim>()
  readonly #waived: readonly ClaimId[] | undefined

  constructor(waived: readonly ClaimId[] | undefined) {
    this.#waived = waived
  }

  get untested(): Claim[] {
    return [...this.#untested.values()]
  }

  obstruct(id: ClaimId, why: string): void {
    this.#untested.set(id, untestedClaim(id, why, this.#waived))
  }

  add(report: Report): void {
    if (hasPassedChecks(report)) for (const {id, text} of openIn(report)) this.obstruct(id, text)
  }

  /** A repetition of such a run would add nothing: it has passed, apart from claims that are open already. */
  isSettled(report: Report): boolean {
    return hasPassedChecks(report) && openIn(report).every(({id}) => this.#untested.has(id))
  }
}

function openIn({claims = []}: Report): Claim[] {
  return claims.filter(({result}) => result === 'open')
}
