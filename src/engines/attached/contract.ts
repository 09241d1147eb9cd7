import type {EngineContract, EngineName} from '../../contracts/engine.ts'
import {ENGINES, kafka} from '../built-in.ts'
import {DEFAULT_RULES} from '../defined/contract.ts'

export const NOT_OURS = 'chronik did not start these nodes, and can do this only to its own clusters'

/** The lab does not know how its nodes start, and how long that takes. */
const LEADER_WITHIN_MS = 30_000

/**
 * The contract for nodes that the lab did not start: the rules of what they run, without the faults that need a process
 * or a link of the lab.
 */
export function attachedContract(runs: EngineName | undefined): EngineContract {
  const known = ENGINES.find(e => e.name === runs)?.contract
  return {
    metadataGroup: (known ?? kafka.contract).metadataGroup,
    acknowledged: known ? known.acknowledged : 'unknown; assumed to be fsynced on a majority',
    rules: {
      ...(known?.rules ?? DEFAULT_RULES),
      // The Kafka protocol only reports the quorum of the metadata.
      opaqueTopics: true,
      catchesUpByIsr: true,
      leaderWithinMs: LEADER_WITHIN_MS,
    },
    cannot: {
      links: NOT_OURS,
      disk: NOT_OURS,
      clock: NOT_OURS,
      'crash-points': NOT_OURS,
      plants: NOT_OURS,
      members: NOT_OURS,
    },
  }
}
