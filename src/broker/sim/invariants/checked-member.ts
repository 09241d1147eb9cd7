import {METADATA_GROUP, type NodeId} from '../../../base/ids.ts'
import {Member} from '../../raft/raw-node.ts'
import {type Message, MessageType, type RaftOptions, type RawNode, type Ready, type Refused} from '../../raft/types.ts'
import type {Group} from '../../server/group/group.ts'
import {Probes} from './probes.ts'
import {Requests} from './responses.ts'
import {
  progressViewOf,
  repeatedBy,
  wrongAfterSnapshot,
  wrongAppend,
  wrongCampaign,
  wrongProbe,
  wrongProgress,
  wrongTerm,
} from './steps.ts'

/** A Raft core whose steps are checked against the protocol (`follows-protocol`). Its behaviour is unchanged. */
export class CheckedMember extends Member {
  /** Undefined during the event in which the group is opened. */
  group: Group | undefined
  readonly #options: RaftOptions
  readonly #fail: (text: string) => void
  readonly #requests = new Requests()
  readonly #probes = new Probes()
  /** The members changed since it last sent messages, so a campaign may have asked other voters. */
  #hasOtherMembers = false

  constructor(options: RaftOptions, fail: (text: string) => void) {
    super(options)
    this.#options = options
    this.#fail = fail
  }

  #check(wrong: string | undefined): void {
    if (wrong !== undefined) this.#fail(`${this.group?.name ?? 'a new group'} ${wrong}`)
  }

  override step(m: Message): Refused | undefined {
    if (this.group?.closed) this.#check('accepts a message after it was closed')
    const {term} = this
    const member = m.type === MessageType.MsgAppResp && m.term === term ? this.progress.get(m.from) : undefined
    const before = member && progressViewOf(member)
    const repeated = m.type === MessageType.MsgApp ? repeatedBy(m, this, this.#options) : 0
    const refused = super.step(m)
    if (refused) return refused
    this.#requests.got(m, term)
    this.#probes.end(m.from)
    this.#check(wrongTerm(m, term, this.term))
    if (before) this.#check(wrongProgress(m, before, member, this.#options))
    if (this.stableIndex < repeated) this.#check(`rewrites entry ${repeated}, which is already stored`)
    return undefined
  }

  override ready(): Ready {
    if (this.group?.closed) this.#check('keeps working after it was closed')
    const ready = super.ready()
    for (const m of ready.messages) this.#sends(m)
    for (const m of ready.append?.after ?? []) if (m.to !== this.#options.id) this.#sends(m)
    this.#check(this.#requests.end() ?? this.#probes.sends(ready.messages, this))
    if (!this.#hasOtherMembers) this.#check(wrongCampaign(ready.messages, this))
    this.#hasOtherMembers = false
    const first = ready.append?.entries[0]
    if (first && this.stableIndex >= first.index) this.#check(`treats entry ${first.index} as stored before writing it`)
    return ready
  }

  #sends(m: Message): void {
    this.#check(this.#requests.sends(m) ?? wrongAppend(m, this, this.#options))
    if (m.type === MessageType.MsgHeartbeat && this.group?.asleep) this.#check('sends heartbeats while quiescent')
  }

  override reportRestarted(node: NodeId): void {
    const member = this.progress.get(node)
    const before = member && progressViewOf(member)
    super.reportRestarted(node)
    this.#probes.end(node)
    if (before) this.#check(wrongProbe(node, before, member))
  }

  override reportSnapshot(node: NodeId, ok: boolean): void {
    const member = this.progress.get(node)
    const before = member && progressViewOf(member)
    super.reportSnapshot(node, ok)
    if (before) this.#check(wrongAfterSnapshot(node, before, member))
  }

  override propose: RawNode['propose'] = (data, context) => {
    if (this.role !== 'leader' && this.group?.name !== METADATA_GROUP)
      this.#check('proposes an entry without being leader')
    return super.propose(data, context)
  }

  override proposeConfChange: RawNode['proposeConfChange'] = change => {
    if (!this.mayChange) this.#check('proposes a membership change that is not allowed now')
    return super.proposeConfChange(change)
  }

  override applyConfChange: RawNode['applyConfChange'] = change => {
    this.#hasOtherMembers = true
    this.#probes.end()
    return super.applyConfChange(change)
  }
}
