import type {Index} from '../../base/ids.ts'
import {ProtobufError} from '../../protocol/protobuf.ts'
import {
  type ConfChange,
  ConfChangeTransition,
  type ConfChangeV2,
  type ConfState,
  decodeChange,
  type Entry,
  EntryType,
} from '../../protocol/wal/eraftpb.ts'
import {applyChange, asV2, ConfChangeError, type Membership, restore, sameMembers} from './conf-change.ts'
import type {Core} from './core.ts'
import {broadcastAppend, maybeCommit, sendNewEntries} from './replication.ts'
import {becomeFollower} from './roles.ts'
import {allVoters, confStateOf, describeConfiguration, isJoint} from './tracker.ts'

/** The current configuration, and which changes a leader accepts. Raft thesis 4. */

/**
 * Checks a proposed change at `index`; undefined if it is not allowed now. Only one change may be pending (thesis 4.1),
 * and a joint configuration must be left before the next change (4.3). Other entries always pass.
 */
export function checkedChange(core: Core, entry: Entry, index: Index): Entry | undefined {
  if (entry.type === EntryType.Normal) return entry
  const change = decoded(entry)
  if (!change) return undefined
  const why = refusal(core, change)
  if (why && !core.options.disableConfChangeValidation) {
    core.info?.(
      `${core.name} ignoring conf change ${describeChange(change)} at config ${describeConfiguration(core.tracker.config)}: ${why}`,
    )
    return undefined
  }
  core.pendingConfIndex = index
  return entry
}

/** Undefined if the bytes are not a valid change. */
function decoded(entry: Entry): ConfChangeV2 | undefined {
  try {
    return asV2(decodeChange(entry))
  } catch (error) {
    if (error instanceof ProtobufError) return undefined
    throw error
  }
}

export function changeMayFollow({parts, pendingConfIndex, log}: Core): boolean {
  return parts.changeMayFollow(pendingConfIndex, log.applied)
}

function refusal(core: Core, change: ConfChangeV2): string | undefined {
  if (!changeMayFollow(core))
    return `possible unapplied conf change at index ${core.pendingConfIndex} (applied to ${core.log.applied})`
  const joint = isJoint(core.tracker.config)
  const leaves = change.changes.length === 0
  if (joint && !leaves) return 'must transition out of joint config first'
  if (!joint && leaves) return 'not in joint state; refusing empty conf change'
  return undefined
}

const TRANSITIONS = {
  [ConfChangeTransition.Auto]: 'ConfChangeTransitionAuto',
  [ConfChangeTransition.JointImplicit]: 'ConfChangeTransitionJointImplicit',
  [ConfChangeTransition.JointExplicit]: 'ConfChangeTransitionJointExplicit',
} as const

const CHANGES = ['ConfChangeAddNode', 'ConfChangeRemoveNode', 'ConfChangeAddLearnerNode', 'ConfChangeUpdateNode']

function describeChange(change: ConfChangeV2): string {
  let text = `transition:${TRANSITIONS[change.transition]}`
  for (const {type, nodeId} of change.changes) text += ` changes:{type:${CHANGES[type]} node_id:${nodeId}}`
  return text
}

/**
 * Applies a committed change. If it does not fit the configuration, the logs of the members differ, and the program
 * must stop.
 */
export function applyConfChange(core: Core, change: ConfChange | ConfChangeV2): ConfState {
  const {tracker, log} = core
  const base = {
    config: tracker.config,
    members: new Map(tracker.byId),
    lastIndex: log.lastIndex,
    newInflights: () => tracker.newInflights(),
  }
  return switchTo(core, applyChange(base, asV2(change)))
}

/** The membership of a ConfState, for a log that ends at `lastIndex`. Throws ConfChangeError for an impossible one. */
export function membershipOf(core: Core, state: ConfState, lastIndex: Index): Membership {
  const made = restore({lastIndex, newInflights: () => core.tracker.newInflights()}, state)
  if (!sameMembers(confStateOf(made.config), state)) throw new ConfChangeError('a node stands in it twice')
  return made
}

export function switchTo(core: Core, {config, members}: Membership): ConfState {
  const {tracker} = core
  tracker.switchTo(config, members.values())
  core.info?.(`${core.name} switched to configuration ${describeConfiguration(config)}`)
  const state = confStateOf(config)
  if (core.role !== 'leader') return state
  const own = tracker.get(core.id)
  if (!own || own.learner) {
    // The node may still have to commit its own removal (thesis 4.2.2), so whether it steps down at once is an option.
    if (core.options.stepDownOnRemoval) becomeFollower(core, core.term, 0)
    return state
  }
  // With fewer voters, entries may already be on a quorum; new members are sent the log at once.
  if (maybeCommit(core)) broadcastAppend(core)
  else sendNewEntries(core)
  if (core.transferee && !allVoters(config).includes(core.transferee)) core.transferee = 0
  return state
}
