import {fromUtf8} from '../../../base/bytes.ts'
import {REBUILD_FILE} from '../../../base/contracts/rebuild.ts'
import {type GroupAddress, METADATA_GROUP, type NodeId, type Term} from '../../../base/ids.ts'
import {decodeMessage} from '../../raft/codec.ts'
import {type Message, MessageType} from '../../raft/types.ts'
import {eachFrame, FrameKind} from '../../server/peers/frame.ts'
import {type GroupIdentity, identityOf, idOf, nameOf} from '../group-identity.ts'
import type {Incarnation, Machine} from '../machine.ts'
import {eachRaftMessage} from '../peer-frames.ts'
import {folderOfLog} from './durable.ts'
import type {Known} from './known.ts'
import type {LogMirror} from './wal-mirror.ts'

/** Messages that say what their sender has stored, or that ask for votes. */
const PROMISES: ReadonlySet<number> = new Set([MessageType.MsgVote, MessageType.MsgAppResp, MessageType.MsgVoteResp])

/** The type of an encoded message: its first field, which is absent when it is 0. No type is above 127. */
function typeOf(message: Uint8Array): number {
  return message[0] === 1 << 3 ? message[1] : 0
}

/** Checks that every vote and acknowledgement is on the disk before it is sent. */
export class ToPeers {
  readonly #known: Known

  constructor(known: Known) {
    this.#known = known
  }

  /** Checks everything that a node writes to a peer, before it can arrive. Each write has complete frames. */
  sent(incarnation: Incarnation, bytes: Uint8Array): void {
    // The others refuse a node whose disk was replaced, so it makes no promises.
    if (this.#known.bad.isWiped(incarnation.machine)) return
    eachFrame(bytes, (kind, body) => {
      if (kind !== FrameKind.Raft) return
      eachRaftMessage(body, (message, group) => {
        if (PROMISES.has(typeOf(message)))
          this.#message(incarnation.machine, this.#addressed(incarnation, group()), decodeMessage(message))
      })
    })
  }

  /** A message without a topic's id is about the topic that its sender has open. */
  #addressed({view}: Incarnation, address: GroupAddress): GroupIdentity {
    if (address === METADATA_GROUP || idOf(address) !== '') return address
    const open = view?.group(address)
    return open ? identityOf(open) : address
  }

  #message(machine: Machine, group: GroupIdentity, m: Message): void {
    const mirror = this.#known.mirrors.get(machine.id)?.groups.get(group)
    if (m.type === MessageType.MsgVote) {
      // A candidate has voted for itself, so from then on every HardState of this process in that term has this vote.
      this.#known.truth(group).asked.add(`${machine.id}.${machine.incarnations} ${m.term}`)
      // If the term were forgotten, it could be won again with another log.
      const synced = mirror?.hardState.term ?? 0
      if (synced < m.term)
        this.#known.fail(
          'synced-before-use',
          `n${machine.id} asks for votes in ${group} in term ${m.term}; the synced HardState is of term ${synced}`,
        )
      return
    }
    if (!mirror) {
      this.#known.fail('synced-before-use', `n${machine.id} responds in ${group}, for which it has persisted nothing`)
      return
    }
    const promises = m.type === MessageType.MsgAppResp ? m.index > 0 : true
    const listed =
      this.#known.bad.isDamaged(machine.id, nameOf(group)) ||
      this.#known.mirrors.get(machine.id)?.listed.has(group) ||
      // The message was written before the topic's deletion, and sent afterwards.
      this.#known.isDeleted(group)
    if (promises && !m.reject && !listed)
      this.#known.fail(
        'synced-before-use',
        `n${machine.id} votes or acknowledges in ${group}, which its groups.log does not list yet`,
      )
    const {hardState, synced} = mirror
    if (m.type === MessageType.MsgVoteResp) {
      if (m.reject) return
      this.#known.vote(machine, group, m.term, m.to, 'answered')
      this.#promises(machine, group, m.term)
      if (hardState.term < m.term || (hardState.term === m.term && hardState.vote !== m.to))
        this.#known.fail(
          'synced-before-use',
          `n${machine.id} grants its vote in ${group}, term ${m.term}, to n${m.to}; the synced state is term ${hardState.term} and vote ${hardState.vote}`,
        )
      return
    }
    if (m.reject || m.index === 0) return
    this.#promises(machine, group, m.term)
    if (this.#known.bad.any) this.#withinRebuildRequest(machine, group, m)
    if (hardState.term < m.term)
      this.#known.fail(
        'synced-before-use',
        `n${machine.id} acknowledges in ${group} in term ${m.term}; the synced HardState is of term ${hardState.term}`,
      )
    // A later leader may have replaced these entries, also by fewer, in the batch that was to hold them. That is as if
    // they had been stored, and this message had been slow. But nothing was replaced if the log still ends with an
    // entry of the message's term.
    if (hardState.term > m.term && synced.term(synced.last) !== m.term) return
    if (synced.last < m.index)
      this.#known.fail(
        'synced-before-use',
        `n${machine.id} acknowledges entry ${m.index} of ${group}; the log is synced only up to ${synced.last}`,
      )
    const [ours, theirs] = [synced.term(m.index), this.#ledLog(m.to, group, m.term)?.term(m.index)]
    if (ours !== undefined && theirs !== undefined && ours !== theirs)
      this.#known.fail(
        'synced-before-use',
        `n${machine.id} acknowledges entry ${m.index} of ${group} with term ${theirs}; the synced entry has term ${ours}`,
      )
  }

  /** If a log is damaged again during its rebuild, the same request is rerun and restores no more than before. */
  #withinRebuildRequest(machine: Machine, group: GroupIdentity, {index}: Message): void {
    const replica = this.#known.open(machine, group)
    const request = replica && machine.disk.file(`${folderOfLog(replica)}/${REBUILD_FILE}`)
    const until = request && /"until":\s*(\d+)/.exec(fromUtf8(request.content()))?.[1]
    if (until !== undefined && index > Number(until))
      this.#known.fail(
        'synced-before-use',
        `n${machine.id} acknowledges entry ${index} of ${group}, which it rebuilds up to ${until}`,
      )
  }

  /**
   * The log of a leader. Undefined until its first entry in this term is written: what is written before that may still
   * be replaced by what it had received.
   */
  #ledLog(leader: NodeId, group: GroupIdentity, term: Term): LogMirror['written'] | undefined {
    const machine = this.#known.machines[leader - 1]
    const here = machine && this.#known.open(machine, group)
    if (here?.raft.role !== 'leader' || here.raft.term !== term) return undefined
    const written = this.#known.mirrors.get(leader)?.groups.get(group)?.written
    return written?.term(written.last) === term ? written : undefined
  }

  #promises({id, disks}: Machine, group: GroupIdentity, term: Term): void {
    const {promised} = this.#known.truth(group)
    const key = `${id}.${disks}`
    promised.set(key, Math.max(term, promised.get(key) ?? 0))
  }
}
