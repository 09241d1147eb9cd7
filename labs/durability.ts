// Increasingly harsh incidents, each on a topic of its own that one producer writes to throughout. Only the last one
// destroys data on more than one node, so none of the others may lose an acks=all record, whatever the settings.
import {
  type ClusterState,
  INCIDENTS,
  type IncidentName,
  type LabContext,
  lab,
  type Need,
  type NodeHandle,
  type Writer,
} from 'chronik/lab'

/** Records acknowledged between two faults. */
const RECORDS = 20
/** The share of the failover timeout that is spent waiting for something that should not happen. */
const GRACE = 0.1
const SURVIVE = 'acknowledged records survive'

/** What happens to a node's data when it is killed. */
type Harm = 'none' | 'power' | 'disk'

interface Plan {
  harm: Harm
  needs?: readonly Need[]
  /** All followers are taken down. */
  shrinks?: true
  run(incident: Incident): Promise<unknown>
}

const PLANS: Record<IncidentName, Plan> = {
  kill: {harm: 'none', run: it => it.outage(it.leader)},
  power: {harm: 'power', run: it => it.outage(it.leader)},
  disk: {harm: 'disk', needs: ['peers'], run: it => it.outage(it.leader)},
  isolate: {harm: 'none', needs: ['links', 'peers'], run: it => it.isolateLeader()},
  'last-kill': {harm: 'none', shrinks: true, run: it => it.lastReplica('stop')},
  'last-power': {harm: 'power', shrinks: true, run: it => it.lastReplica('stop')},
  'crash-power': {harm: 'power', shrinks: true, run: it => it.lastReplica('kill')},
  'last-disk': {harm: 'disk', shrinks: true, run: it => it.lastReplica('stop')},
  coordinator: {harm: 'disk', needs: ['groups', 'peers'], run: it => it.coordinatorOutage()},
  snapshot: {
    harm: 'power',
    needs: ['kafka-protocol', 'raft-state', 'disk-details', 'delete-topics'],
    run: it => it.afterSnapshot(),
  },
  'all-power': {harm: 'power', run: it => it.killAll()},
}

export default lab(
  {
    name: 'durability',
    needs: ['acks-all'],
    typicalMs: 30_000,
    withinMs: 1_800_000,
    claims: ['kill'],
    proves: 'No write that a quorum has acknowledged is lost unless several nodes lose their data.',
    survivesOneNode: true,
    cluster: {
      controllers: 1,
      disk: 'lossy',
      powerLossOptional: 'if-unsupported',
      // Kafka's default, with which a dead follower leaves the ISR when its session expires.
      settings: {'replica.lag.time.max.ms': 30_000, 'snapshot.interval.entries': 400},
    },
  },
  async context => {
    const {cluster, check, step, seed} = context
    let broken: string | undefined
    for (const [name, plan] of Object.entries(PLANS)) {
      const {title} = INCIDENTS[name as IncidentName]
      const needs: Need[] = [...(plan.needs ?? []), ...(plan.harm === 'power' ? ['power-loss' as const] : [])]
      await step({id: name, title, needs}, async () => {
        const replicas = replicasFor(context, plan)
        const why = whyNot(context, plan, replicas)
        if (why) return void check.notApplicable(SURVIVE, why)
        if (broken) return void check.that(SURVIVE, undefined, {seen: `the cluster did not recover from "${broken}"`})
        const topic = `durability-${seed.toString(36)}-${name}`
        const incident = await Incident.begin(context, topic, replicas, plan.harm)
        const hasRecovered = await incident.measure(() => plan.run(incident))
        // Later incidents would damage it, and a replica that cannot recover delays every restart.
        const isRemoved = cluster.has('delete-topics') && (await context.topics.remove(topic, incident.leader))
        if (!hasRecovered && cluster.has('delete-topics') && !isRemoved) broken = title
      })
    }
  },
)

/** An ISR shrinks only while the controllers have a quorum, which limits how many combined nodes can be followers. */
function replicasFor({cluster, topics}: LabContext, {shrinks}: Plan): number {
  const isCombined = cluster.brokers.some(node => cluster.controllers.includes(node))
  if (!shrinks || !isCombined || cluster.minInSyncReplicas === undefined) return topics.replicas
  return Math.min(topics.replicas, cluster.controllers.length - cluster.snapshot().quorum + 1)
}

function whyNot({cluster}: LabContext, {harm, shrinks}: Plan, replicas: number): string | undefined {
  if (harm === 'disk' && !cluster.isTemporary) return 'only the disks of a temporary cluster are wiped'
  if (harm === 'power' && cluster.snapshot().disk !== 'lossy') return 'the cluster was not created with --disk lossy'
  if (shrinks && replicas < 2) return 'the partition has no follower that can be stopped'
  return undefined
}

class Incident {
  readonly leader: NodeHandle
  readonly #context: LabContext
  readonly #topic: string
  readonly #harm: Harm
  readonly #writer: Writer
  readonly #replicas: readonly NodeHandle[]
  readonly #within: {withinMs: number}
  readonly #grace: {withinMs: number}
  #wiped: {node: NodeHandle; backup: {restore(): Promise<void>}} | undefined
  #committed: number | undefined

  static async begin(context: LabContext, topic: string, count: number, harm: Harm): Promise<Incident> {
    const {cluster, topics} = context
    await topics.create(topic, cluster.brokers[0], {replicas: count})
    const writer = topics.writer(topic)
    if (!(await writer.acknowledged(RECORDS, {withinMs: 2 * cluster.failoverTimeoutMs})))
      throw new Error(`${topic} accepted no writes before any fault`)
    const [leader, replicas] = [await cluster.leader(`${topic}/0`), await cluster.replicas(`${topic}/0`)]
    const incident = new Incident(context, {topic, harm, writer, leader, replicas})
    if (!(await incident.#isrHas(replicas.length))) throw new Error(`the ISR of ${topic} was not full before any fault`)
    return incident
  }

  constructor(
    context: LabContext,
    o: {topic: string; harm: Harm; writer: Writer; leader: NodeHandle; replicas: NodeHandle[]},
  ) {
    this.leader = o.leader
    this.#context = context
    this.#topic = o.topic
    this.#harm = o.harm
    this.#writer = o.writer
    this.#replicas = o.replicas
    this.#within = {withinMs: 2 * context.cluster.failoverTimeoutMs}
    this.#grace = {withinMs: GRACE * context.cluster.failoverTimeoutMs}
  }

  /** One node is down until the others have taken over. */
  async outage(node: NodeHandle): Promise<void> {
    await this.#kill([node], this.#harm)
    await this.#writeWith(this.#replicas.filter(replica => replica !== node).length)
  }

  /** Clients still reach the old leader while its successor is elected. */
  async isolateLeader(): Promise<void> {
    await this.leader.isolate()
    const hasSuccessor = (state: ClusterState): boolean =>
      this.#views(state).every(view => view.node === this.leader.id || ![0, this.leader.id].includes(view.leader))
    if (this.#replicas.length > 1) await this.#context.cluster.seen(hasSuccessor, this.#within)
    await this.#writeWith(this.#replicas.length - 1)
  }

  /** The followers go down one by one, then the leader. The replicas that lack records come back first. */
  async lastReplica(how: 'stop' | 'kill'): Promise<void> {
    const {cluster, check} = this.#context
    const followers = this.#replicas.filter(node => node !== this.leader)
    for (const [at, follower] of followers.entries()) {
      await (how === 'stop' ? follower.stop() : this.#kill([follower], 'none'))
      const left = followers.length - at
      if (!(await this.#isrHas(left))) check.that(`the ISR shrinks to ${left}`, undefined, {seen: 'it did not'})
      await this.#writeWith(left)
    }
    await this.#kill([this.leader], this.#harm)
    const stale = followers.slice(0, Math.floor(followers.length / 2))
    const first = this.#harm === 'none' ? [followers[0]] : [this.leader, ...stale]
    // A wiped Raft member can learn of its loss only from a running peer (etcd's isMemberBootstrapped asks for 1 s).
    // If both started together, the result would depend on which one is faster.
    if (this.#harm === 'disk' && cluster.minInSyncReplicas === undefined) await this.#start(stale)
    await this.#start(first)
    // A Raft group needs an election, and a controller only needs to notice the broker.
    const isElecting = cluster.minInSyncReplicas === undefined && this.#harm === 'power'
    if (!this.#hasRefused) await this.#awaitLeader(isElecting ? {withinMs: cluster.failoverTimeoutMs} : this.#grace)
  }

  async coordinatorOutage(): Promise<void> {
    const commit = await this.#writer.commit(this.#within)
    if (!commit) throw new Error('no offset could be committed before the fault')
    this.#committed = commit.offset
    await this.outage(this.#context.cluster.node(commit.coordinator))
  }

  async afterSnapshot(): Promise<void> {
    const {cluster, check, logs} = this.#context
    const node = await cluster.leader()
    const isTaken = await logs.forceSnapshot(node.id, this.#within)
    check.that('a metadata snapshot was written', isTaken || undefined, {
      seen: isTaken ? `on n${node.id}` : 'none in time',
    })
    await this.#kill([node], this.#harm)
    const damage = (await node.disk()).groups.find(({group}) => group === cluster.snapshot().group)?.damage
    check.that('the metadata is intact on disk', damage && damage.length === 0, {
      expected: 'no damaged snapshot or segment',
      seen: damage?.map(({file, why}) => `${file}: ${why}`).join('; ') || 'no damage',
    })
  }

  killAll(): Promise<void> {
    return this.#kill(this.#context.cluster.nodes, this.#harm)
  }

  /** Runs the faults, repairs the cluster and reads everything back. Returns false if writes did not resume. */
  async measure(faults: () => Promise<unknown>): Promise<boolean> {
    const {check, impact, topics} = this.#context
    await faults()
    await this.#repair()
    const writes = (): Promise<boolean> => this.#writer.acknowledged(RECORDS, this.#within)
    // A returning replica may still truncate its log, or take over.
    const isBack = (await writes()) ? await this.#awaitReplicas() : undefined
    const resumed = isBack !== undefined && (await writes())
    const offsetLost = await this.#checkOffset()
    const {longestGapMs} = await this.#writer.stop()
    const history = await topics.readBack(this.#topic, resumed ? this.#within : this.#grace)
    const {result} = check.history(SURVIVE, history)
    if (history.lost === 0)
      check.that('writes resume', resumed || undefined, {seen: resumed ? 'they did' : 'none in time'})
    await check('fault-happened')
    // Later incidents may destroy this topic.
    await check.replicas()
    if (this.#hasRefused || isBack === false) await this.#restoreDisk()
    const lost = result === 'unknown' && history.lost === 0 ? undefined : history.lost
    impact({acknowledged: history.acknowledged, lost, offsetLost, unavailableMs: resumed ? longestGapMs : undefined})
    return resumed
  }

  async #repair(): Promise<void> {
    const {cluster} = this.#context
    await cluster.heal()
    await this.#start(cluster.nodes)
    if (!this.#wiped || this.#hasRefused) return
    // Such an engine does not trust an empty disk until an operator has replaced the node.
    if (cluster.has('reconfiguration')) await cluster.act({do: 'replace', node: this.#wiped.node.id})
    else if (cluster.minInSyncReplicas !== undefined) await this.#restartIfLeaderless(this.#wiped.node)
  }

  /** Only a node with a wiped disk may refuse to start: it has forgotten its votes. */
  async #start(nodes: readonly NodeHandle[]): Promise<void> {
    const {check, cluster} = this.#context
    const down = nodes.filter(node => this.#stateOf(node) === 'killed' || this.#stateOf(node) === 'stopped')
    if (down.length === 0) return
    await cluster.start({nodes: down.map(node => node.id)}).catch((error: Error & {code?: string}) => {
      if (error.code !== 'CHRONIK_NODE_FAILED') throw error
      if (down.every(node => node === this.#wiped?.node || this.#stateOf(node) === 'up')) return
      check.that('every node restarts', false, {expected: 'a restart', seen: error.message})
    })
  }

  get #hasRefused(): boolean {
    return this.#wiped !== undefined && this.#stateOf(this.#wiped.node) === 'CRASHED'
  }

  #stateOf({id}: NodeHandle): string | undefined {
    return this.#context.cluster.snapshot().nodes.find(node => node.id === id)?.state
  }

  /** The next incident needs every node. */
  async #restoreDisk(): Promise<void> {
    if (!this.#wiped) return
    const {cluster, note} = this.#context
    const {node, backup} = this.#wiped
    note(`n${node.id} ${this.#hasRefused ? 'refuses to run' : 'does not catch up'} with an empty disk`)
    if (!this.#hasRefused) await this.#kill([node], 'none')
    await backup.restore()
    await node.start()
    await cluster.seen(node.caughtUp, this.#within)
  }

  /** Returns false if the wiped node has not caught up. */
  async #awaitReplicas(): Promise<boolean> {
    const {cluster, note} = this.#context
    if (this.#hasRefused) return false
    if (!(await this.#isrHas(this.#replicas.length))) note('the ISR stayed incomplete')
    if (cluster.minInSyncReplicas !== undefined) return true
    const seen = await Promise.all(cluster.nodes.map(node => cluster.seen(node.caughtUp, this.#within)))
    return cluster.nodes.every((node, at) => seen[at] || node !== this.#wiped?.node)
  }

  /** Where the nodes report no partition leaders, an acknowledged write shows that there is one. */
  #awaitLeader(within: {withinMs: number}): Promise<unknown> {
    const {cluster} = this.#context
    if (!cluster.has('partition-leaders')) return this.#writer.acknowledged(1, within)
    return cluster.seen(state => this.#views(state).some(view => view.leader === view.node), within)
  }

  /** A controller may elect a replica on a new disk only when its broker registers a second time. */
  async #restartIfLeaderless(wiped: NodeHandle): Promise<void> {
    const {cluster, note} = this.#context
    const allLed = ({readings}: ClusterState): boolean =>
      readings.every(r => !r.live?.partitions.some(p => p.leader === 0))
    if (await cluster.seen(allLed, {withinMs: 2 * this.#grace.withinMs})) return
    note(`no leader until n${wiped.id} was restarted again`)
    await wiped.stop()
    await wiped.start()
  }

  /** Returns whether the committed offset is lost; undefined if there is none, or it cannot be read. */
  async #checkOffset(): Promise<boolean | undefined> {
    if (this.#committed === undefined) return undefined
    const {check, cluster} = this.#context
    const offset = await this.#writer.committed({withinMs: cluster.failoverTimeoutMs})
    const isKept = offset === undefined ? undefined : offset === this.#committed
    check.that('the committed offset survives', isKept, {
      harm: 'loss',
      expected: `offset ${this.#committed}`,
      seen: offset === undefined ? 'no response' : offset < 0 ? 'the group has no offset' : `offset ${offset}`,
    })
    return isKept === undefined ? undefined : !isKept
  }

  async #kill(nodes: readonly NodeHandle[], harm: Harm): Promise<void> {
    const power = harm === 'power' ? {powerLoss: true, losesAll: true} : {}
    await this.#context.cluster.act({do: 'kill', who: {nodes: nodes.map(node => node.id)}, timeoutMs: 0, ...power})
    if (harm !== 'disk') return
    const [node] = nodes
    this.#wiped = {node, backup: await node.files.save()}
    await node.files.wipe()
  }

  /** Waits for writes if so many replicas may acknowledge them. Otherwise the broker only gets a chance to do so. */
  async #writeWith(live: number): Promise<void> {
    const all = this.#replicas.length
    const needed = Math.min(all, this.#context.cluster.minInSyncReplicas ?? Math.floor(all / 2) + 1)
    await this.#writer.acknowledged(RECORDS, live >= needed ? this.#within : {withinMs: this.#grace.withinMs / 2})
  }

  /** True at once for a Raft group, whose acknowledgements do not depend on an ISR. */
  async #isrHas(size: number): Promise<boolean> {
    const {cluster} = this.#context
    if (cluster.minInSyncReplicas === undefined) return true
    const agree = (state: ClusterState): boolean => {
      const views = this.#views(state)
      return views.length >= size && views.every(view => view.isr.length === size && view.leader === views[0].leader)
    }
    return (await cluster.seen(agree, this.#within)) === true
  }

  /** The partition as each running broker reports it. */
  #views({readings}: ClusterState): Array<{node: number; leader: number; isr: readonly number[]}> {
    return readings.flatMap(
      ({live, node}) => live?.partitions.filter(p => p.topic === this.#topic).map(p => ({...p, node})) ?? [],
    )
  }
}
