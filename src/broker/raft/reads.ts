import type {Index} from '../../base/ids.ts'
import type {Core} from './core.ts'
import {newMessage} from './messages.ts'
import {broadcastHeartbeat} from './replication.ts'
import {type Message, MessageType} from './types.ts'

/** Linearizable reads. Raft paper 8; thesis 6.4 (read index) and 6.4.1 (lease). */

/** Handles a read request on the leader: its own, or one that a follower forwarded. */
export function handleReadRequest(core: Core, m: Message): void {
  if (m.entries.length === 0) return
  if (core.tracker.singleton) response(core, m, core.log.committed)
  // Before an entry of its own term is committed, a new leader does not know what is committed.
  else if (!committedInTerm(core)) core.deferredReads.push(m)
  else begin(core, m)
}

function committedInTerm(core: Core): boolean {
  return core.leadsFirst || core.log.term(core.log.committed) === core.term
}

function begin(core: Core, m: Message): void {
  const {log, reads, options} = core
  if (options.readOnly === 'lease-based') {
    response(core, m, log.committed)
    return
  }
  reads.add(m, log.committed)
  reads.acknowledge(core.id, reads.heartbeatContext())
  broadcastHeartbeat(core)
}

/** The commit index has advanced, so deferred reads may start. */
export function releaseDeferredReads(core: Core): void {
  if (core.deferredReads.length === 0) return
  if (!committedInTerm(core)) {
    core.error?.('pending MsgReadIndex should be released only after first commit in current term')
    return
  }
  const early = core.deferredReads
  core.deferredReads = []
  for (const m of early) begin(core, m)
}

/** A heartbeat response may confirm the reads up to the number in it. */
export function confirmReads(core: Core, m: Message): void {
  if (core.options.readOnly === 'lease-based' || !m.context || m.context.length === 0) return
  core.reads.acknowledge(m.from, m.context)
  for (const {message, index} of core.reads.takeConfirmed(core.tracker)) response(core, message, index)
}

function response(core: Core, request: Message, index: Index): void {
  if (request.from === 0 || request.from === core.id) {
    core.readStates.push({index, context: request.entries[0].data})
    return
  }
  const m = newMessage(MessageType.MsgReadIndexResp, request.from, 0, index)
  m.entries = request.entries
  core.send(m)
}
