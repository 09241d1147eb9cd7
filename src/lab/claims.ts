import type {ClaimId} from '../base/contracts/claims.ts'
import type {Obligations} from '../checks/claims/index.ts'

/** The claims of one run. They are only ever added, and an obstacle leaves a claim open. */
export class RunClaims implements Obligations {
  readonly required: Set<ClaimId>
  readonly waived: readonly ClaimId[]
  readonly obstacles: Obligations['obstacles'] = {}

  constructor(declared: readonly ClaimId[] = [], waived: readonly ClaimId[] = []) {
    this.required = new Set(declared)
    this.waived = waived
  }

  /** The first reason stays. It matters only if the claim is required. */
  obstruct(id: ClaimId, why: string | undefined): void {
    this.obstacles[id] ??= why
  }
}
