import type {NodeId, Term} from '../../../base/ids.ts'
import {messageName} from '../../raft/messages.ts'
import {type Message, MessageType} from '../../raft/types.ts'

const {MsgApp, MsgAppResp, MsgHeartbeat, MsgHeartbeatResp, MsgPreVote, MsgPreVoteResp, MsgSnap, MsgVote, MsgVoteResp} =
  MessageType

const RESPONSES: readonly MessageType[] = [MsgAppResp, MsgHeartbeatResp, MsgPreVoteResp, MsgVoteResp]

interface Request {
  from: NodeId
  response: MessageType
  /** A response is required and has not been sent yet. */
  isOwed: boolean
}

/** The requests that a replica has received since it last sent messages. Every response must match one. */
export class Requests {
  readonly #requests: Request[] = []

  /** `term`: that of the replica before this message. */
  got(m: Message, term: Term): void {
    const add = (response: MessageType, isOwed: boolean): void =>
      void this.#requests.push({from: m.from, response, isOwed})
    if (m.type === MsgApp) add(MsgAppResp, true)
    // A leader of an old term learns the new one from the response.
    else if (m.type === MsgHeartbeat) add(m.term < term ? MsgAppResp : MsgHeartbeatResp, true)
    else if (m.type === MsgSnap && m.term >= term) add(MsgAppResp, true)
    // A replica that hears its leader ignores candidates.
    else if (m.type === MsgVote) add(MsgVoteResp, false)
    else if (m.type === MsgPreVote) add(MsgPreVoteResp, false)
  }

  /** Returns the violation in an outgoing message, if any. */
  sends(m: Message): string | undefined {
    if (!RESPONSES.includes(m.type)) return undefined
    const at = this.#requests.findIndex(({response: answer, from}) => from === m.to && answer === m.type)
    if (at < 0) return `sends n${m.to} an unsolicited ${messageName(m.type)}`
    this.#requests.splice(at, 1)
    return undefined
  }

  /** The replica has finished sending. Returns which response is missing, if any. */
  end(): string | undefined {
    if (this.#requests.length === 0) return undefined
    const owed = this.#requests.splice(0).find(({isOwed}) => isOwed)
    return owed && `has not sent n${owed.from} the required ${messageName(owed.response)}`
  }
}
