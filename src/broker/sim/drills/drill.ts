import {type GroupName, groupName, type Index, type NodeId, splitGroupName} from '../../../base/ids.ts'
import {CALLS} from '../../../workloads/conformance/calls.ts'
import {type CheckingClient, ConformanceFailure} from '../../../workloads/conformance/client.ts'
import {batchOf, Log} from '../../../workloads/conformance/records.ts'
import type {ConformanceTarget, Nodes} from '../../../workloads/conformance/target.ts'
import type {TestCase} from '../../../workloads/conformance/test-cases.ts'
import {MessageType} from '../../raft/types.ts'
import type {Group} from '../../server/group/group.ts'
import type {SimCluster} from '../cluster.ts'
import {CLEAR, type LinkShape} from '../network.ts'
import {Meter} from './meter.ts'

/** The shortest election timeout of a node whose machine is not busy. */
export const ELECTION_MS = 150
/** The longest election timeout is twice the shortest, and the votes may be split a few times. */
export const TIMED_OUT_MS = 10 * ELECTION_MS
/** How long a sync takes in a drill. */
const SYNC_MS = 0.6
/** Nodes remember for five seconds that their timers were late. */
const CALM_MS = 6_000
const ASLEEP_MS = 1_000
const BACK_MS = 3_000
/** What has not happened this long after its budget ran out is a liveness failure. */
const STUCK_MS = 5_000

/**
 * A test case that only the simulator can run, because it inspects the nodes and controls their disks' speed. It gets a
 * new topic with three partitions and three replicas. Random disk and link delays are off, so the work and duration of
 * each operation are predictable.
 */
export interface Drill extends Pick<TestCase, 'name' | 'configs' | 'withinMs'> {
  play(on: DrillContext): Promise<void>
}

/** Reports behaviour that is correct, but takes more time or work than it should (check `within-budgets`). */
export type OverBudget = (text: string) => void

/** Wraps the drill as a conformance test case for this cluster. */
export function testCaseOf(
  {configs, name, play, withinMs = 20_000}: Drill,
  cluster: SimCluster,
  overBudget: OverBudget,
): TestCase {
  const run = async (client: CheckingClient, target: ConformanceTarget): Promise<void> => {
    const context = new DrillContext(cluster, client, target, text => overBudget(`${name}: ${text}`))
    // An earlier drill may have killed them.
    client.coordinators.clear()
    cluster.network.isSteady = true
    context.setSyncs(client.nodes)
    try {
      await context.calm()
      await context.opened()
      await play(context)
    } finally {
      cluster.network.isSteady = false
      for (const machine of cluster.all) machine.syncMicros = undefined
    }
  }
  return {name, configs: {'segment.bytes': 8 * 1024 * 1024, ...configs}, withinMs, run}
}

/** The context of a drill. The default group is partition 0 of the drill's topic. */
export class DrillContext {
  readonly cluster: SimCluster
  readonly client: CheckingClient
  readonly nodes: Nodes
  readonly topic: string
  readonly group: GroupName
  readonly log: Log
  /** The folder of its log, on each node. */
  readonly folder: string
  readonly #overBudget: OverBudget

  constructor(cluster: SimCluster, client: CheckingClient, target: ConformanceTarget, overBudget: OverBudget) {
    this.#overBudget = overBudget
    this.cluster = cluster
    this.client = client
    this.nodes = target.nodes
    this.topic = target.topic
    this.group = groupName(target.topic, 0)
    this.log = new Log(client, target.topic, 0)
    this.folder = `wal/${target.topic}/0`
  }

  get nowMs(): number {
    return this.cluster.loop.now / 1_000
  }

  pause(ms: number): Promise<void> {
    return this.client.kafka.pause(ms)
  }

  /** Undefined: the node is down, or has not opened the group. */
  find(node: NodeId, group = this.group): Group | undefined {
    return this.cluster.machine(node).incarnation?.view?.group(group)
  }

  replica(node: NodeId, group = this.group): Group {
    const found = this.find(node, group)
    if (!found) throw new ConformanceFailure(`n${node} has not opened ${group}`)
    return found
  }

  /** Who leads the group, when one does, and its other voters. */
  async roles(group = this.group): Promise<{leader: NodeId; followers: NodeId[]}> {
    const leads = (): NodeId | undefined => this.client.nodes.find(node => this.find(node, group)?.serving)
    await this.until(`${group} is served`, () => leads() !== undefined, BACK_MS)
    const leader = leads() as NodeId
    return {leader, followers: this.replica(leader, group).voters.filter(node => node !== leader)}
  }

  /** Waits for a condition. If it comes late, that is over budget; if it never comes, the drill fails. */
  async until(what: string, fact: () => boolean, budgetMs: number): Promise<void> {
    const begunMs = this.nowMs
    let waitedMs = 0
    while (!fact()) {
      waitedMs = Math.ceil(this.nowMs - begunMs)
      if (waitedMs > budgetMs + STUCK_MS) throw new ConformanceFailure(`not within ${budgetMs + STUCK_MS} ms: ${what}`)
      await this.pause(budgetMs > ASLEEP_MS ? 10 : 2)
    }
    this.atMost(`ms until ${what}`, waitedMs, budgetMs)
  }

  atMost(what: string, count: number, budget: number): void {
    if (count > budget) this.#overBudget(`${what}: ${count}; the budget is ${budget}`)
  }

  /** Waits until no node considers its machine busy. */
  calm(): Promise<void> {
    const isCalm = (): boolean =>
      this.cluster.machines.every(({incarnation}) => incarnation?.view?.electionMs() === ELECTION_MS)
    return this.until(`the election timeout is ${ELECTION_MS} ms`, isCalm, CALM_MS)
  }

  /**
   * Waits until every replica of the topic is open. A majority may serve it while a slow disk still creates the last
   * one.
   */
  opened(): Promise<void> {
    const areOpen = (): boolean =>
      this.cluster.machines
        .flatMap(({incarnation}) => [...(incarnation?.view?.groups() ?? [])])
        .filter(({name}) => splitGroupName(name).topic === this.topic)
        .every(({name, voters}) => voters.every(voter => this.find(voter, name)))
    return this.until(`every replica of ${this.topic} is open`, areOpen, BACK_MS)
  }

  /** Waits until the group sleeps on all these nodes. */
  asleep(nodes: readonly NodeId[]): Promise<void> {
    return this.until(`${this.group} sleeps`, () => nodes.every(node => this.find(node)?.asleep), ASLEEP_MS)
  }

  /** Starts these nodes, and waits until the group has a leader, and they have applied as much as it has. */
  async start(...nodes: NodeId[]): Promise<void> {
    for (const node of nodes) await this.nodes.start(node)
    const {leader, followers} = await this.roles()
    const isBack = (node: NodeId): boolean =>
      !nodes.includes(node) ||
      (this.find(node)?.leader === leader && this.find(node)?.applied === this.replica(leader).applied)
    await this.until(`${nodes.map(node => `n${node}`)} caught up`, () => followers.every(isBack), BACK_MS)
  }

  /** Sets the duration of each sync on these nodes. */
  setSyncs(nodes: readonly NodeId[], ms = SYNC_MS): void {
    for (const node of nodes) this.cluster.machine(node).syncMicros = 1_000 * ms
  }

  /** Without a shape, the link is clear again. */
  setLink(from: NodeId, to: NodeId, shape: Partial<LinkShape> = {}): void {
    const {cluster} = this
    cluster.network.setShape(cluster.machine(from).name, cluster.machine(to).name, {...CLEAR, ...shape})
  }

  /** Shapes both directions between any two of these nodes. */
  setLinksBetween(nodes: readonly NodeId[], shape?: Partial<LinkShape>): void {
    for (const from of nodes) for (const to of nodes) if (from !== to) this.setLink(from, to, shape)
  }

  /** Creates another topic, and returns its name. With `timeoutMs` 0, the response does not wait for leaders. */
  async create(
    suffix: string,
    brokerIds: readonly NodeId[],
    {at = brokerIds[0], partitions = 1, timeoutMs = 0} = {},
  ): Promise<string> {
    const {client: checkingClient} = this
    const name = `${this.topic}-${suffix}`
    const assignments = range(0, partitions).map(partitionIndex => ({partitionIndex, brokerIds: [...brokerIds]}))
    const topics = [{name, numPartitions: -1, replicationFactor: -1, assignments}]
    const response = await checkingClient.ask(
      CALLS.CreateTopics,
      {topics, timeoutMs},
      checkingClient.to(at),
      TIMED_OUT_MS,
    )
    checkingClient.expectEqual(`creation of ${name}`, response.topics[0].errorCode, 0)
    return name
  }

  /** Asks the node `at` to move a partition; null cancels a move. */
  async reassign(at: NodeId, name: string, nodes: readonly NodeId[] | null, partitionIndex = 0): Promise<void> {
    const {client: checkingClient} = this
    const request = {
      topics: [{name, partitions: [{partitionIndex, replicas: nodes && [...nodes]}]}],
      timeoutMs: TIMED_OUT_MS,
    }
    const {responses} = await checkingClient.ask(
      CALLS.AlterPartitionReassignments,
      request,
      checkingClient.to(at),
      TIMED_OUT_MS,
    )
    checkingClient.expectEqual(`a reassignment of ${name} by n${at}`, responses[0].partitions[0].errorCode, 0)
  }

  /** The leader transfers its leadership. */
  async handOver(leader: NodeId, to: NodeId): Promise<void> {
    await this.until(`n${leader} hands over to n${to}`, () => this.replica(leader).handOverTo(to), ELECTION_MS)
    await this.until(`n${to} has taken over`, () => this.replica(to).serving, ELECTION_MS)
  }

  /**
   * Writes `count` single-record batches to that leader, a millisecond apart, without awaiting responses in between.
   */
  async writeTogether(leader: NodeId, count: number): Promise<void> {
    await Promise.all(range(1, count).map(ms => this.pause(ms).then(() => this.write(leader))))
  }

  /** Writes `count` single-record batches to that leader, one at a time. */
  async write(leader: NodeId, count = 1, {acks = -1, bytes = 3} = {}): Promise<void> {
    for (let n = 0; n < count; n++) {
      const batch = batchOf([this.client.kafka.clock.wallMs()], {bytes})
      const response = await this.log.write(batch, {acks, to: this.client.to(leader)})
      this.client.expectEqual(`a write to n${leader}`, typeof response === 'string' ? 0 : response, 0)
    }
  }

  async measure(work: (soFar: Meter) => Promise<unknown>): Promise<Meter> {
    const meter = new Meter(this.cluster)
    try {
      await work(meter)
      return meter
    } finally {
      meter.stop()
    }
  }

  /** How long the work takes, ms. */
  async time(work: () => Promise<unknown>): Promise<number> {
    const begunMs = this.nowMs
    await work()
    return this.nowMs - begunMs
  }

  /** The indexes of the entries that were sent to this node, in their order. */
  entriesSent(meter: Meter, to: NodeId): Index[] {
    return meter.sent(this.group, MessageType.MsgApp, to).flatMap(({entries}) => entries.map(entry => entry.index))
  }
}

/** Writes to partition 0 with acks=all and this timeout. Returns the error code. */
export async function produce(
  client: CheckingClient,
  topic: string,
  leader: NodeId,
  timeoutMs: number,
): Promise<number> {
  const topicData = [{name: topic, partitionData: [{index: 0, records: batchOf([client.kafka.clock.wallMs()])}]}]
  const {responses} = await client.ask(CALLS.Produce, {acks: -1, timeoutMs, topicData}, client.to(leader), TIMED_OUT_MS)
  return responses[0].partitionResponses[0].errorCode
}

/** `count` whole numbers, from `first` on. */
export function range(first: number, count: number): number[] {
  return Array.from({length: count}, (_, n) => first + n)
}
