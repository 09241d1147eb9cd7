import type {NodeId} from '../../base/ids.ts'
import {type KafkaConnection, NoResponse} from './connection.ts'
import {type Coordinator, findCoordinator} from './coordinator.ts'
import {GroupRequests, type Membership, OFFSET_FETCH} from './group-requests.ts'
import type {KafkaCluster} from './metadata.ts'
import {nameOf} from './producer.ts'

/**
 * Accesses a consumer group as a non-member: reads its offsets, commits them while the group is empty, and removes
 * members.
 */
export class GroupOffsets {
  readonly #cluster: KafkaCluster
  readonly #group: string
  readonly #withinMs: number
  #coordinator: Coordinator | undefined

  constructor(cluster: KafkaCluster, group: string, withinMs: number) {
    this.#cluster = cluster
    this.#group = group
    this.#withinMs = withinMs
  }

  /** The node that sent the last response; undefined after an error. */
  get coordinator(): NodeId | undefined {
    return this.#coordinator?.node
  }

  async commit(
    topic: string,
    partition: number,
    offset: number,
    member: Membership = {memberId: '', generationId: -1},
  ): Promise<{committed: true} | {error: string}> {
    return this.ask(async coordinator => {
      const code = await this.requests(coordinator).commit(member, topic, offset, {partition})
      return code === 0 ? {committed: true} : {error: nameOf(code)}
    })
  }

  /** -1: no offset was ever committed. */
  async read(topic: string, partition: number): Promise<{offset: number} | {error: string}> {
    const result = await this.readAll(topic, [partition])
    return 'error' in result ? result : {offset: result.offsets[0]}
  }

  /** The offsets of these partitions, in their order, with RequireStable as Java consumers set it. */
  async readAll(topic: string, partitions: readonly number[]): Promise<{offsets: number[]} | {error: string}> {
    return this.ask(async coordinator => {
      const response = await coordinator.ask(
        OFFSET_FETCH,
        {groupId: this.#group, topics: [{name: topic, partitionIndexes: [...partitions]}], requireStable: true},
        this.#withinMs,
      )
      const found = partitions.map(index => response.topics[0]?.partitions.find(p => p.partitionIndex === index))
      const code = response.errorCode || (found.map(p => p?.errorCode ?? -1).find(code => code !== 0) ?? 0)
      // Kafka returns -1 for an unknown group. As an error, this would hide a group that another broker has lost.
      if (nameOf(code) === 'GROUP_ID_NOT_FOUND') return {offsets: partitions.map(() => -1)}
      return code === 0 ? {offsets: found.map(p => p?.committedOffset ?? -1)} : {error: nameOf(code)}
    })
  }

  /** Removes a member that is gone, so that the others need not wait for its session to end. */
  async leave(memberId: string): Promise<{left: true} | {error: string}> {
    return this.ask(async coordinator => {
      const response = await this.requests(coordinator).leave({memberId})
      const code = response.errorCode || (response.members[0]?.errorCode ?? 0)
      return code === 0 ? {left: true} : {error: nameOf(code)}
    })
  }

  requests(coordinator: KafkaConnection, withinMs = this.#withinMs): GroupRequests {
    return new GroupRequests(this.#group, (call, request) => coordinator.ask(call, request, withinMs))
  }

  /** Sends a request to the group's coordinator. After an error, the next call looks it up again. */
  async ask<T extends object>(
    run: (coordinator: KafkaConnection) => Promise<T | {error: string}>,
  ): Promise<T | {error: string}> {
    try {
      this.#coordinator ??= await findCoordinator(this.#cluster, 'group', this.#group, this.#withinMs)
      if (!this.#coordinator) return {error: 'no coordinator'}
      const done = await run(this.#coordinator.connection)
      if ('error' in done) this.#coordinator = undefined
      return done
    } catch (error) {
      if (!(error instanceof NoResponse)) throw error
      this.#coordinator = undefined
      return {error: error.message}
    }
  }
}
