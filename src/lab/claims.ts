import type {Claim, ClaimId} from '../base/contracts/claims.ts'
import type {OpenReason} from '../base/contracts/work.ts'
import type {RunEvidence} from '../checks/claims/evidence.ts'
import {claimsOf, type Obligations} from '../checks/claims/index.ts'

interface RapidWork {
  recoveries: number
  leaderChanges: {seen: number; read: number}
}

/** The claims of one run. They are only ever added, and an obstacle leaves a claim open. */
export class RunClaims implements Obligations {
  readonly required: Set<ClaimId>
  readonly waived: readonly ClaimId[]
  readonly obstacles: Obligations['obstacles'] = {}
  /** The waits in which nodes have caught up, apart from those of rapid faults. */
  catchUps = 0

  constructor(declared: readonly ClaimId[] = [], waived: readonly ClaimId[] = []) {
    this.required = new Set(declared)
    this.waived = waived
  }

  /** The first reason stays. It matters only if the claim is required. */
  obstruct(id: ClaimId, why: string | undefined): void {
    this.obstacles[id] ??= why
  }

  judge(
    run: Pick<RunEvidence, 'about' | 'evidence' | 'verdicts'>,
    rapidRuns: readonly RapidWork[],
    endedEarly: OpenReason | undefined,
  ): Claim[] {
    const {obstacles, required, waived} = this
    const sum = (countOf: (one: RapidWork) => number): number => rapidRuns.reduce((all, one) => all + countOf(one), 0)
    const changes = {seen: sum(one => one.leaderChanges.seen), read: sum(one => one.leaderChanges.read)}
    const leaderChanges = rapidRuns.length > 0 ? changes : undefined
    const catchUps = this.catchUps + sum(one => one.recoveries)
    const claims = claimsOf({...run, catchUps, leaderChanges}, {required, waived, obstacles, endedEarly})
    // A lab of which nothing applies to this cluster makes no claim.
    const isSkipped = endedEarly === undefined && run.verdicts.every(({lacks}) => lacks !== undefined)
    return isSkipped ? claims.filter(({id}) => obstacles[id] !== undefined) : claims
  }
}
