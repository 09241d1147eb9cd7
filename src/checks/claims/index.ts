// Decides which of a run's claims have been tested. Nothing but the user's `--waive` closes one without evidence.
import {CLAIM_IDS, type Claim, type ClaimId} from '../../base/contracts/claims.ts'
import type {OpenReason} from '../../base/contracts/work.ts'
import {recovers, replicasAreEqual} from './cluster.ts'
import type {RunEvidence, Showing} from './evidence.ts'
import {followsRaftRules} from './raft.ts'
import {survivesKill, survivesPowerLoss} from './writes.ts'

export interface Obligations {
  /** The run must test these. Any other claim gets a row only if it has evidence. */
  required: ReadonlySet<ClaimId>
  waived: readonly ClaimId[]
  /** Why the machine, the cluster or the program has kept a claim from being tested. */
  obstacles: Partial<Record<ClaimId, string>>
  /** Why the run has ended before its last step, if it has. */
  endedEarly?: OpenReason
}

const SHOWINGS: Record<ClaimId, (run: RunEvidence, isRequired: boolean) => Showing> = {
  kill: survivesKill,
  'power-loss': (run, isRequired) => survivesPowerLoss(run, {mustBeAimed: isRequired}),
  'raft-rules': (run, isRequired) => (isRequired ? followsRaftRules(run) : {missing: 'no writes were recorded'}),
  replicas: replicasAreEqual,
  recovery: recovers,
}

export function claimsOf(run: RunEvidence, {endedEarly, obstacles, required, waived}: Obligations): Claim[] {
  return CLAIM_IDS.flatMap((id): Claim | [] => {
    const obstacle = required.has(id) ? obstacles[id] : undefined
    const showing = obstacle === undefined ? SHOWINGS[id](run, required.has(id)) : {obstacle}
    if ('occasions' in showing) return {id, result: 'tested', occasions: showing.occasions, text: showing.text}
    if (!required.has(id)) return []
    if ('lacked' in showing) return {id, result: 'not applicable', occasions: 0, text: showing.lacked}
    if ('obstacle' in showing) return untestedClaim(id, showing.obstacle, waived)
    return untestedClaim(id, showing.missing, waived, endedEarly)
  })
}

export function untestedClaim(
  id: ClaimId,
  text: string,
  waived: readonly ClaimId[] = [],
  reason: OpenReason = 'not tested',
): Claim {
  return waived.includes(id)
    ? {id, result: 'waived', occasions: 0, text}
    : {id, result: 'open', occasions: 0, text, reason}
}
