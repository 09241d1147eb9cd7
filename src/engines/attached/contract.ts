import type {EngineContract, EngineName} from '../../base/contracts/engine.ts'
import {ENGINES, kafka} from '../built-in.ts'
import {DEFAULT_RULES} from '../defined/contract.ts'

export const NOT_MANAGED = 'chronik did not start these nodes, and can do this only to its own clusters'

/** Generous, because the timing of these nodes is not known. */
const LEADER_WITHIN_MS = 30_000

/**
 * The contract of an attached cluster: the rules of its broker, without the faults that need chronik's own processes or
 * proxies.
 */
export function attachedContract(runs: EngineName | undefined): EngineContract {
  const known = ENGINES.find(e => e.name === runs)?.contract
  return {
    metadataGroup: (known ?? kafka.contract).metadataGroup,
    acknowledged: known ? known.acknowledged : 'unknown; assumed to be fsynced on a majority',
    rules: {
      ...(known?.rules ?? DEFAULT_RULES),
      catchesUpByIsr: true,
      leaderWithinMs: LEADER_WITHIN_MS,
      sessionTimeoutMs: undefined,
    },
    cannot: {
      links: NOT_MANAGED,
      disk: NOT_MANAGED,
      clock: NOT_MANAGED,
      'crash-points': NOT_MANAGED,
      plants: NOT_MANAGED,
      members: NOT_MANAGED,
      repair: NOT_MANAGED,
      transfer: NOT_MANAGED,
    },
  }
}
