import type {Index, NodeId, Term} from '../../base/ids.ts'
import type {Entry} from '../../protocol/wal/eraftpb.ts'
import {LOCAL_APPEND_THREAD, LOCAL_APPLY_THREAD, type Message, MessageType} from './types.ts'

/** Shared by all messages without entries. Never modify it. */
const NO_ENTRIES: Entry[] = []

/** A message with zero values and its own entries array. */
export function emptyMessage(type: MessageType): Message {
  const message = newMessage(type, 0)
  message.entries = []
  return message
}

/** A message to send. All fields are set, so that every message has the same shape (V8 is faster with that). */
export function newMessage(
  type: MessageType,
  to: NodeId,
  term: Term = 0,
  index: Index = 0,
  logTerm: Term = 0,
): Message {
  return {
    type,
    from: 0,
    to,
    term,
    logTerm,
    index,
    entries: NO_ENTRIES,
    commit: 0,
    vote: 0,
    snapshot: undefined,
    reject: false,
    rejectHint: 0,
    context: undefined,
    responses: undefined,
  }
}

const NAMES = Object.keys(MessageType)

export function messageName(type: MessageType): string {
  return NAMES[type] ?? `${type}`
}

/** Messages that only the local node and its storage may send. They are rejected from peers. */
export function isLocal(type: MessageType): boolean {
  return (
    type === MessageType.MsgHup ||
    type === MessageType.MsgBeat ||
    type === MessageType.MsgUnreachable ||
    type === MessageType.MsgSnapStatus ||
    type === MessageType.MsgCheckQuorum ||
    (type >= MessageType.MsgStorageAppend && type <= MessageType.MsgStorageApplyResp)
  )
}

export function isResponse(type: MessageType): boolean {
  return (
    type === MessageType.MsgAppResp ||
    type === MessageType.MsgVoteResp ||
    type === MessageType.MsgHeartbeatResp ||
    type === MessageType.MsgPreVoteResp ||
    type === MessageType.MsgReadIndexResp ||
    type === MessageType.MsgUnreachable ||
    type === MessageType.MsgStorageAppendResp ||
    type === MessageType.MsgStorageApplyResp
  )
}

/** Requests that carry no term, because a later leader may handle them. */
export function isTermless(type: MessageType): boolean {
  return type === MessageType.MsgProp || type === MessageType.MsgReadIndex
}

export function isStorage(node: NodeId): boolean {
  return node === LOCAL_APPEND_THREAD || node === LOCAL_APPLY_THREAD
}
