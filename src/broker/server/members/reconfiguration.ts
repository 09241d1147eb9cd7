import {type GroupName, type Index, METADATA_GROUP, type NodeId, splitGroupName, type Term} from '../../../base/ids.ts'
import type {Clock} from '../../../base/io/ports.ts'
import type {Group} from '../group/group.ts'
import type {MetadataImage, Topic} from '../metadata/image.ts'
import {LEAVE_JOINT, nextChange, sameNodes} from './next-change.ts'

/**
 * How often a learner is checked. When it has what was committed at the last check, it has caught up (thesis 4.2.1).
 */
const POLL_MS = 20

/** Records in the metadata that a partition's reassignment is complete. Resolves after one attempt. */
type Reassigned = (topic: Topic, partition: number) => Promise<unknown>

/**
 * Moves the membership of each locally led group towards the metadata, one change at a time. It stores nothing: the
 * next leader continues from the configuration that it finds.
 */
export class Reconfiguration {
  readonly #clock: Clock
  readonly #image: MetadataImage
  readonly #groups: () => Iterable<Group>
  /** For each learner, what was committed at its last check. */
  readonly #targets = new Map<Group, Map<NodeId, Index>>()
  readonly #reassigned: Reassigned
  /** Partitions whose reassignment is being ended. */
  readonly #ending = new Set<GroupName>()
  readonly #handedOverIn = new WeakMap<Group, Term>()
  #waiting = false
  #stopped = false

  constructor(clock: Clock, image: MetadataImage, groups: () => Iterable<Group>, reassigned: Reassigned) {
    this.#clock = clock
    this.#image = image
    this.#groups = groups
    this.#reassigned = reassigned
  }

  stop(): void {
    this.#stopped = true
  }

  /** The metadata changed. */
  checkAll(): void {
    for (const group of this.#groups()) this.check(group)
  }

  /** The configuration or the leadership of this group may have changed. */
  check(group: Group): void {
    if (this.#stopped || !this.#step(group) || this.#waiting) return
    this.#waiting = true
    this.#clock.after(POLL_MS, () => {
      this.#waiting = false
      for (const unfinished of [...this.#targets.keys()]) this.check(unfinished)
    })
  }

  /** Makes the next change. True while a group that is led here does not have the wanted members. */
  #step(group: Group): boolean {
    const wanted = group.raft.role === 'leader' && !group.closed ? this.#wanted(group.name) : undefined
    const {configuration} = group
    const {voters, votersOutgoing, learners} = configuration
    const observers = group.name === METADATA_GROUP ? this.#image.observers : []
    if (!wanted || (votersOutgoing.length === 0 && sameNodes(learners, observers) && sameNodes(voters, wanted))) {
      this.#targets.delete(group)
      if (wanted) this.#endReassignment(group.name)
      return false
    }
    const targets = this.#targets.get(group) ?? new Map<NodeId, Index>()
    this.#targets.set(group, targets)
    const isReady = (learner: NodeId): boolean => {
      const target = targets.get(learner)
      const progress = group.raft.progress.get(learner)
      targets.set(learner, group.raft.commit)
      return target !== undefined && progress?.state === 'replicate' && progress.match >= target
    }
    const change = nextChange(configuration, wanted, isReady, observers)
    if (change === LEAVE_JOINT || (change && !this.#handsOver(group, wanted))) group.change(change)
    return true
  }

  /**
   * A leader that removes itself leaves its partition leaderless for an election timeout. It therefore first transfers
   * leadership to a remaining replica, which then makes the change. It tries once per term, because a transfer blocks
   * writes.
   */
  #handsOver(group: Group, wanted: readonly NodeId[]): boolean {
    const {leader, term} = group.raft
    if (group.name === METADATA_GROUP || wanted.includes(leader) || this.#handedOverIn.get(group) === term) return false
    if (!wanted.some(node => group.handOverTo(node))) return false
    this.#handedOverIn.set(group, term)
    return true
  }

  #endReassignment(name: GroupName): void {
    const {topic: topicName, partition} = splitGroupName(name)
    const topic = this.#image.topics.get(topicName)
    if (!topic?.moving?.some(([p]) => p === partition) || this.#ending.has(name)) return
    this.#ending.add(name)
    void this.#reassigned(topic, partition).then(() => {
      this.#ending.delete(name)
      this.checkAll()
    })
  }

  /** Undefined: the metadata of this node does not know the group. */
  #wanted(name: GroupName): readonly NodeId[] | undefined {
    if (name === METADATA_GROUP) return this.#image.voters
    const {topic, partition} = splitGroupName(name)
    return this.#image.topics.get(topic)?.replicas[partition]
  }
}
