import type {EngineContract, EngineName} from '../../contracts/engine.ts'
import {chronikServer} from '../chronik-server/index.ts'
import {embedded} from '../embedded.ts'
import {kafka} from '../kafka/index.ts'

export const NOT_OURS = 'the lab did not start these nodes: this is done to clusters of its own'

/** The lab does not know how its nodes start, and how long that takes. */
const LEADER_WITHIN_MS = 30_000

/**
 * The contract for nodes that the lab did not start: the rules of what they run, without the faults that need a process
 * or a link of the lab.
 */
export function attachedContract(runs: EngineName | undefined): EngineContract {
  const known = [embedded, kafka, chronikServer].find(e => e.name === runs)?.contract
  const base = known ?? kafka.contract
  return {
    metadataGroup: base.metadataGroup,
    acknowledged: known ? known.acknowledged : 'what its brokers mean by it: not known here',
    rules: {
      ...base.rules,
      // The Kafka protocol only reports the quorum of the metadata.
      opaqueTopics: true,
      // The files of unknown brokers cannot be read, so a restart may lose anything.
      commitOnDisk: known !== undefined && base.rules.commitOnDisk,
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
