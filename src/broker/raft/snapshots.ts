import type {ConfState, Snapshot} from '../../protocol/wal/eraftpb.ts'
import {ConfChangeError, type Membership} from './conf-change.ts'
import type {Core} from './core.ts'
import {membershipOf, switchTo} from './membership.ts'
import {newMessage} from './messages.ts'
import {confStateOf} from './tracker.ts'
import {type Message, MessageType} from './types.ts'

/** A follower receives the applied state in place of entries that its leader has compacted. Raft paper 7. */
export function receiveSnapshot(core: Core, m: Message): void {
  if (!m.snapshot) return
  const {index, term} = m.snapshot.metadata
  const restored = install(core, m.snapshot)
  const {log} = core
  core.info?.(
    `${core.name} [commit: ${log.committed}] ${restored ? 'restored' : 'ignored'} snapshot [index: ${index}, term: ${term}]`,
  )
  core.send(newMessage(MessageType.MsgAppResp, m.from, 0, restored ? log.lastIndex : log.committed))
}

/** True when the log now begins after the snapshot. */
function install(core: Core, snapshot: Snapshot): boolean {
  const {log} = core
  const {index, term, confState} = snapshot.metadata
  if (index <= log.committed) return false
  const names = [confState.voters, confState.learners, confState.votersOutgoing].some(set => set.includes(core.id))
  if (!names && !core.options.acceptSnapshotOfOthers) {
    core.warn?.(
      `${core.name} attempted to restore snapshot but it is not in the ConfState ${describeConfState(confState)}; should never happen`,
    )
    return false
  }
  if (log.matches(index, term)) {
    // The log has everything that the snapshot holds; only the commit index is new.
    core.info?.(
      `${core.name} [commit: ${log.committed}, lastindex: ${log.lastIndex}, lastterm: ${log.lastTerm}] fast-forwarded commit to snapshot [index: ${index}, term: ${term}]`,
    )
    log.commitTo(index)
    core.agreed = Math.max(core.agreed, index)
    return false
  }
  const membership = membershipIn(core, snapshot)
  if (!membership) return false
  log.restore(snapshot)
  core.agreed = index
  switchTo(core, membership)
  core.info?.(
    `${core.name} [commit: ${log.committed}, lastindex: ${log.lastIndex}, lastterm: ${log.lastTerm}] restored snapshot [index: ${index}, term: ${term}]`,
  )
  return true
}

/** No leader has an impossible configuration, so such a snapshot is ignored. */
function membershipIn(core: Core, snapshot: Snapshot): Membership | undefined {
  const {confState, index} = snapshot.metadata
  try {
    return membershipOf(core, core.parts.configurationAfter(confState, confStateOf(core.tracker.config)), index)
  } catch (error) {
    if (!(error instanceof ConfChangeError)) throw error
    core.error?.(`${core.name} got a snapshot whose configuration cannot be: ${error.message}`)
    return undefined
  }
}

/** In protobuf's text format. */
function describeConfState(state: ConfState): string {
  const parts: string[] = []
  for (const node of state.voters) parts.push(`voters:${node}`)
  for (const node of state.learners) parts.push(`learners:${node}`)
  for (const node of state.votersOutgoing) parts.push(`voters_outgoing:${node}`)
  for (const node of state.learnersNext) parts.push(`learners_next:${node}`)
  parts.push(`auto_leave:${state.autoLeave}`)
  return parts.join(' ')
}
