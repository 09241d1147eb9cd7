import type {EngineContract, EngineRules} from '../../contracts/engine.ts'
import {DATA, type Definition} from './node.ts'

/** A broker that chronik does not know gets no exception: acks=all means fsynced on a majority. */
export const DEFAULT_RULES: EngineRules = {
  commitOnDisk: false,
  winnerForgetsItsVote: false,
  opaqueTopics: true,
  cutsAndFetchesAgain: false,
  highWatermarkMayLag: false,
  cutOffNodesMislead: false,
  loadAcks: 'all',
  leaderWithinMs: 30_000,
}

const INTERNAL = 'only the embedded broker has this fault'

/** What follows from the parts that a definition has. */
export function contractFor(definition: Definition): EngineContract {
  const {acknowledged, client, damage, maxNodes, contract: {rules, ...own} = {}} = definition
  const isFsynced = acknowledged === 'fsynced'
  return {
    metadataGroup: 'raft-group/0',
    acknowledged: `${isFsynced ? 'fsynced to the disks' : 'in the page caches'} of a majority of the replicas`,
    cannot: {
      disk: INTERNAL,
      clock: INTERNAL,
      'crash-points': INTERNAL,
      plants: INTERNAL,
      members: 'chronik cannot change the members of this broker',
    },
    lacks: lackedBy(definition),
    damage: damage?.map(pattern => `${DATA}/${pattern.replace(/^\.\//, '')}`),
    maxNodes,
    minNodes: definition.minNodes,
    separateControllers: definition.separateControllers,
    ...own,
    rules: {
      ...DEFAULT_RULES,
      // Raft requires neither that an isolated node stops naming old leaders nor that an isolated leader steps down.
      cutOffNodesMislead: true,
      leadsWithoutQuorum: true,
      catchesUpByIsr: !client || definition.partitions !== undefined,
      acksBeforeFsync: !isFsynced,
      ...rules,
    },
  }
}

function lackedBy(definition: Definition): EngineContract['lacks'] {
  const {state, partitions, monitor, disk, damage, client, unsupported} = definition
  const noState = state || monitor ? undefined : 'no live Raft state'
  const noDisk = disk ? undefined : 'no disk reader'
  const hardStateOnly = noDisk ?? 'only the HardState is checked on disk'
  const all: EngineContract['lacks'] = {
    ...unsupported,
    'raft-state': noState,
    'partition-raft': noState ?? (partitions ? 'not every partition is a Raft group' : 'no Raft state of partitions'),
    'partition-leaders': client && !partitions ? 'no partition leaders' : undefined,
    'recovered-state': noState,
    'disk-reader': noDisk,
    'disk-entries': hardStateOnly,
    'disk-records': hardStateOnly,
    damage: damage ? undefined : 'no files to damage',
    'kafka-protocol': client && "the engine's client only appends and reads",
  }
  return Object.fromEntries(Object.entries(all).filter(([, reason]) => reason !== undefined))
}
