import {METADATA_GROUP, type NodeId, splitGroupName} from '../../base/ids.ts'
import {describeAnomaly} from '../../checks/anomalies/index.ts'
import {type EvidenceSet, emptyEvidence, type Operation} from '../../checks/evidence.ts'
import {lostValues} from '../../checks/tables.ts'
import {type SeenTransactions, tornTransactions} from '../../checks/transactions.ts'
import {readWalNodeAndRecords} from '../../engines/wal/client-records.ts'
import type {Topic} from '../server/metadata/image.ts'
import {type BrokerParts, defaultBrokerParts} from '../server/parts.ts'
import {scenarioNamed} from './aimed-scenarios.ts'
import {checkAtRest, type FinalCase} from './at-rest.ts'
import {BadCopies} from './bad-copies.ts'
import {EFFICIENCY_CHECK} from './checks.ts'
import {Clients} from './clients.ts'
import {SimCluster} from './cluster.ts'
import type {Step} from './event-loop.ts'
import {Faults} from './faults.ts'
import {topicKey} from './group-identity.ts'
import {Invariants} from './invariants/invariants.ts'
import {Known} from './invariants/known.ts'
import type {Violation} from './invariants/truth.ts'
import type {Incarnation} from './machine.ts'
import {SimMembers} from './members.ts'
import {forgottenRequests, surplusReplicas} from './placements.ts'
import {AFTER_CRASH, Recoveries, readingOf} from './recoveries.ts'
import {RenewedTopics} from './renewed-topics.ts'
import {isOperation, isTable, type Schedule} from './schedule.ts'
import {OTHER_TOPICS, unsettled} from './settled.ts'
import {REFUSES, stateOf} from './states.ts'
import {HEALED_WITHIN, Verdicts} from './verdicts.ts'

/** How many events pass between two checks for a settled cluster, because a check costs more than an event. */
const SETTLED_EVERY = 64
/** The log line of a node about a group that was rebuilt. */
const REBUILT = /^(\S+) is rebuilt up to index /
const AT_END = [
  'acknowledged-on-quorum',
  'same-topics',
  'no-lost-write',
  'all-read-back',
  'one-record-per-offset',
  'no-duplicate',
  'order-kept',
  'nothing-skipped',
  'nothing-vanished',
  'no-aborted-read',
  'real-time-order',
  'group-offsets-kept',
]

export interface RunOptions {
  schedule: Schedule
  parts?: BrokerParts
  /** After this many events, a run that does not settle is ended and fails. */
  eventsMax?: number
  /** Settings of engine and topics that replace those of the schedule. */
  settings?: Readonly<Record<string, number | string>>
  /** Continue after a violation unless this returns true. Without it, the first violation ends the run. */
  stopAt?(violation: Violation): boolean
  onStep?(step: Step): void
  /** Has the number of the newest finished event, so that another thread can see whether the run makes progress. */
  pulse?: Int32Array
  onLog?(incarnation: Incarnation, level: string, line: string): void
  /** The test cases to run once the cluster has settled; by default the seed chooses one. */
  testCases?: readonly FinalCase[]
}

export interface RunResult {
  violations: Violation[]
  steps: number
  /** Simulated time, µs. */
  simulated: number
  /** How often each fault began, each crash point was used, and each state was reached. */
  reached: Map<string, number>
  acknowledged: number
  committed: number
  /** What the clients did and saw. */
  history: readonly Operation[]
  transactions: SeenTransactions
}

/** Runs one schedule against the broker and checks every invariant, to the end or the first violation. */
export async function runSchedule(options: RunOptions): Promise<RunResult> {
  return new Run(options).run()
}

class Run {
  readonly #schedule: Schedule
  readonly #cluster: SimCluster
  readonly #clients: Clients
  readonly #bad: BadCopies
  readonly #faults: Faults
  readonly #members: SimMembers
  readonly #known: Known
  readonly #invariants: Invariants
  readonly #verdicts: Verdicts
  readonly #recoveries: Recoveries
  readonly #evidence: EvidenceSet = emptyEvidence()
  readonly #renewed: RenewedTopics
  readonly #testCases: readonly FinalCase[] | undefined
  readonly #isAsShipped: boolean
  /** By topic that is written in transactions: waits until its reader has come to the end. */
  readonly #followed = new Map<string, () => Promise<void>>()
  #unsettledReason = false

  constructor(options: RunOptions) {
    this.#schedule = options.schedule
    this.#testCases = options.testCases
    this.#isAsShipped = isAsShipped(options)
    const {core, nodes, spares, seed, segmentBytes, settings, snapshotEntries, tornSectors} = options.schedule
    const parts = partsOf(options)
    this.#cluster = new SimCluster({
      seed,
      nodes,
      spares,
      settings: {
        'segment.bytes': segmentBytes,
        ...(snapshotEntries ? {'snapshot.interval.entries': snapshotEntries} : {}),
        ...settings,
        ...options.settings,
      },
      parts: {
        ...parts,
        group: {...parts.group, core: o => parts.group.core({...o, ...core}), member: o => this.#invariants.member(o)},
      },
      events: {
        begins: (machine, incarnation) => this.#recoveries.begins(machine, incarnation),
        ended: (machine, incarnation, how, why) => {
          this.#recoveries.recovered(incarnation, false)
          if (!incarnation.node && how !== 'exit') this.#known.count('ended while it recovered')
          if (!this.#faults.ended(machine, incarnation, how, why))
            this.#verdicts.violate('no-unexpected-exit', `${incarnation.name} exited unexpectedly: ${why}`)
        },
        outlived: (incarnation, path) =>
          this.#verdicts.violate(
            'exits-on-failed-sync',
            `${incarnation.name} is still running one second after its fsync of ${path} failed`,
          ),
        calls: (incarnation, operation) => this.#invariants.calls(incarnation, operation),
        happened: what => this.#known.count(what),
        logged: (incarnation, level, line) => {
          const state = stateOf(line)
          if (state) this.#known.count(state)
          const rebuilt = REBUILT.exec(line)
          if (rebuilt) {
            this.#invariants.rebuilt(incarnation, rebuilt[1])
            this.#bad.rebuilt(incarnation.machine, rebuilt[1])
          }
          if (state === REFUSES) this.#faults.refused(incarnation)
          options.onLog?.(incarnation, level, line)
        },
      },
    })
    const {loop, network, all: machines, streams} = this.#cluster
    for (const {disk} of machines) disk.tears = tornSectors ?? false
    this.#bad = new BadCopies(streams, nodes)
    this.#verdicts = new Verdicts({
      loop,
      nodes: () => this.#cluster.machines.map(m => m.id),
      schedule: options.schedule,
      stopAt: options.stopAt,
      count: what => this.#known.count(what),
    })
    this.#known = new Known({
      machines,
      bad: this.#bad,
      event: () => loop.steps,
      now: () => loop.now,
      violated: v => this.#verdicts.violated(v),
    })
    this.#invariants = new Invariants(this.#known)
    this.#recoveries = new Recoveries(loop, this.#bad, this.#known, this.#verdicts)
    this.#members = new SimMembers(this.#cluster, {
      count: what => this.#known.count(what),
      newDisk: machine => this.#known.mirrors.get(machine.id)?.forget(),
      aside: (machine, groups) => {
        this.#bad.aside(groups)
        this.#known.aside(machine, groups)
      },
      failed: error => this.#verdicts.violate('client', String((error as Error)?.stack ?? error)),
    })
    this.#faults = new Faults(this.#cluster, this.#bad, this.#members, what => this.#known.count(what))
    this.#invariants.became = (incarnation, role, group) => this.#faults.became(incarnation, role, group)
    network.sniffer = (owner, bytes) => this.#invariants.sent(owner as Incarnation, bytes)
    network.torn = () => this.#known.count('frame torn')
    network.flipped = () => this.#known.count('bit flipped in a batch on its way')
    const again = new Set(options.schedule.list.flatMap(one => (one.do === 'delete-topic' ? [one.topic] : [])))
    this.#known.again = again
    this.#clients = new Clients(this.#cluster, again, error =>
      this.#verdicts.violate('client', String((error as Error)?.stack ?? error)),
    )
    this.#renewed = new RenewedTopics(again, this.#known.writtenTo)
    loop.after = step => {
      options.onStep?.(step)
      if (options.pulse) Atomics.store(options.pulse, 0, loop.steps)
      const {owner} = step
      this.#invariants.after(owner && 'machine' in owner ? (owner as Incarnation) : undefined)
      if (options.eventsMax !== undefined && loop.steps > options.eventsMax && !this.#verdicts.isOver) {
        this.#verdicts.violate('leader-elected', `the cluster is not idle after ${loop.steps} events`)
        this.#verdicts.isOver = true
        this.#unsettledReason = true
      }
    }
  }

  async run(): Promise<RunResult> {
    const {loop, machines} = this.#cluster
    const {list, forMs, topics} = this.#schedule
    for (const machine of machines) machine.start()
    const setup = this.#clients.client('setup')
    loop.schedule(0, setup, 'set up', 'topics', topics.length, () => {
      for (const t of topics) void setup.create(t)
    })
    const transacted = new Set(list.flatMap(one => (one.do === 'transact' ? [one.topic] : [])))
    const follower = this.#clients.client('follower')
    loop.schedule(1, follower, 'follow', 'transactions', transacted.size, () => {
      for (const {partitions, topic} of topics)
        if (transacted.has(topic))
          this.#followed.set(
            topic,
            follower.follow(
              topic,
              Array.from({length: partitions}, (_, p) => p),
            ),
          )
    })
    for (const one of list) {
      const client = isOperation(one) ? this.#clients.client(one.client) : undefined
      loop.schedule(one.atMs * 1_000, client, one.do, describe(one), 0, () => {
        if (isOperation(one)) this.#clients.begin(one)
        else this.#faults.begin(one)
      })
    }
    await loop.run(forMs * 1_000, () => this.#verdicts.isOver)
    if (!this.#verdicts.isOver) await this.#end()
    if (this.#unsettledReason) this.#judgeEnd([...AFTER_CRASH, 'acknowledged-on-quorum'])
    return {
      violations: this.#verdicts.violations,
      steps: loop.steps,
      simulated: loop.now,
      reached: this.#known.reached,
      history: this.#clients.history,
      transactions: this.#clients.transactions,
      acknowledged: this.#clients.history.filter(o => o.do === 'send' && o.result === 'ok').length,
      committed: topics.reduce(
        (sum, t) =>
          sum +
          Array.from({length: t.partitions}, (_, p) => this.#known.committedOf(`${t.topic}/${p}`)).reduce(
            (a, b) => a + b,
            0,
          ),
        0,
      ),
    }
  }

  /** Heals everything. Then the cluster has to work again, nothing may be missing, and all nodes must agree. */
  async #end(): Promise<void> {
    const {loop, machines} = this.#cluster
    this.#faults.healAll()
    const until = loop.now + HEALED_WITHIN
    await loop.run(
      until,
      () => this.#verdicts.isOver || (loop.steps % SETTLED_EVERY === 0 && this.#unsettled() === undefined),
    )
    if (this.#verdicts.isOver) return
    const why = this.#unsettled()
    if (why !== undefined) {
      this.#verdicts.violate(
        why.includes(OTHER_TOPICS) ? 'same-topics' : 'leader-elected',
        `not every group is available and converged ${HEALED_WITHIN / 1e6} s after all faults were healed: ${why}`,
      )
      // The disks can be judged even so.
      this.#judgeEnd([...AFTER_CRASH, 'acknowledged-on-quorum'])
      return
    }
    for (const text of forgottenRequests(this.#clients.placements, topic => this.#replicasOf(topic)))
      this.#verdicts.violate('same-topics', text)
    for (const text of surplusReplicas(this.#topicsNow())) this.#verdicts.violate('same-topics', text)
    const settled = new Set(machines.map(m => m.incarnation))
    const drainer = this.#clients.client('drainer')
    const partitions = this.#schedule.topics.flatMap(t => {
      const followed = this.#followed.get(t.topic)
      if (followed) return [{what: t.topic, run: followed}]
      return Array.from({length: Math.max(t.partitions, this.#replicasOf(t.topic).length)}, (_, p) => ({
        what: `${t.topic}/${p}`,
        run: () => (isTable(t) ? drainer.readTable(t.topic, p) : drainer.drain(t.topic, p)),
      }))
    })
    const nodes = machines
      .filter(machine => !this.#bad.isOut(machine))
      .map(({id}) => ({
        what: `n${id}`,
        run: async () => {
          const topics = await drainer.topicsOf(id)
          this.#evidence.metadata.push({node: id, atMs: loop.now / 1_000, topics})
        },
      }))
    if (!(await this.#groupsJoined())) return
    let isRead = await this.#all(partitions)
    for (let drained: string | undefined; isRead && drained !== this.#renewedNow().join(); ) {
      drained = this.#renewedNow().join()
      isRead = await this.#drainRenewed()
      // The creation of a topic may be committed after its client has given up. So the nodes are asked until nothing
      // changes any more.
      for (let asked = ''; isRead && !(asked === this.#metadataAt() && allEqual(asked)) && loop.now < 2 * until; ) {
        asked = this.#metadataAt()
        this.#evidence.metadata = []
        isRead = await this.#all(nodes)
      }
    }
    if (this.#verdicts.isOver) return
    if (!isRead) {
      this.#verdicts.violate('leader-elected', 'the final read did not complete after all faults were healed')
      this.#judgeEnd([...AFTER_CRASH, 'acknowledged-on-quorum'])
      return
    }
    for (const lost of lostValues(this.#clients.tables))
      this.#verdicts.violate('newest-value-stays', describeAnomaly(lost))
    const {written} = this.#clients.transactions
    for (const read of this.#clients.followed.values())
      for (const torn of tornTransactions({written, read}))
        this.#verdicts.violate('transactions-atomic', describeAnomaly(torn))
    if (this.#verdicts.isOver) return
    // An earlier fault may have stopped a process meanwhile, and its successor has not settled yet.
    for (const {incarnation} of machines)
      if (incarnation)
        this.#recoveries.recovered(incarnation, settled.has(incarnation) && !this.#bad.isOut(incarnation.machine))
    this.#invariants.full()
    if (!this.#verdicts.isOver) this.#judgeEnd([...AFTER_CRASH, ...AT_END])
    if (this.#verdicts.violations.length === 0) await this.#rest()
  }

  async #rest(): Promise<void> {
    // A node with damaged or lost data cannot respond like the others.
    if (this.#bad.any) return
    const host = {
      cluster: this.#cluster,
      clients: this.#clients,
      isAsShipped: this.#isAsShipped,
      isOver: () => this.#verdicts.isOver,
      unsettled: () => this.#unsettled(),
      count: (what: string) => this.#known.count(what),
      overBudget: (text: string) => this.#verdicts.violate(EFFICIENCY_CHECK, `at rest: ${text}`),
      endFaults: () => this.#faults.end(),
    }
    const wrong = await checkAtRest(host, this.#testCases)
    if (wrong !== undefined) this.#verdicts.violate('leader-elected', `at rest: ${wrong}`)
    this.#invariants.full()
  }

  /** Does every consumer group that clients asked about accept another member? */
  async #groupsJoined(): Promise<boolean> {
    const named = this.#schedule.list.flatMap(one => ('group' in one && isOperation(one) ? (one.group ?? []) : []))
    const groups = new Set(named)
    const refused = new Map<string, string>()
    const jobs = [...groups].map(group => ({
      what: `group ${group}`,
      run: async () => {
        await this.#clients.client(`joiner-${group}`).joinOnce(group, why => refused.set(group, why))
        refused.delete(group)
      },
    }))
    if (await this.#all(jobs)) return true
    if (this.#verdicts.isOver) return false
    const text = [...refused].map(([group, why]) => `${group} (${why})`).join(', ')
    this.#verdicts.violate(
      'leader-elected',
      `groups that cannot be joined ${HEALED_WITHIN / 1e6} s after everything was healed: ${text}`,
    )
    this.#judgeEnd([...AFTER_CRASH, 'acknowledged-on-quorum'])
    return false
  }

  /** The topics as one intact node knows them. */
  #topicsNow(): Topic[] {
    const node = this.#cluster.machines.find(m => !this.#bad.isOut(m) && m.incarnation?.view)
    return [...(node?.incarnation?.view?.image.topics.values() ?? [])]
  }

  #replicasOf(topic: string): NodeId[][] {
    return this.#topicsNow().find(t => t.name === topic)?.replicas ?? []
  }

  /** The partitions that exist now, of topics that are deleted and created again. */
  #renewedNow(): string[] {
    const {again} = this.#clients
    return this.#topicsNow()
      .filter(t => again.has(t.name))
      .flatMap(t => t.replicas.map((_, p) => `${topicKey(t.name, t.id)}/${p}`))
  }

  /** Reads them completely. What was read before a change does not count. */
  async #drainRenewed(): Promise<boolean> {
    const drainer = this.#clients.client('drainer')
    const there = this.#renewedNow()
    this.#renewed.drains(there, this.#clients.history.length)
    if (there.length === 0) return true
    return this.#all(
      there.map(what => {
        const {topic: as, partition} = splitGroupName(what)
        const isThere = (): boolean => this.#renewedNow().includes(what)
        return {what, run: () => drainer.drain(as.slice(0, as.indexOf('@')), partition, as, isThere)}
      }),
    )
  }

  /** Runs all jobs at once. False: they were not done in time, or the run has ended. */
  async #all(jobs: ReadonlyArray<{what: string; run(): Promise<void>}>): Promise<boolean> {
    const {loop} = this.#cluster
    const drainer = this.#clients.client('drainer')
    let done = 0
    for (const {what, run} of jobs)
      loop.schedule(0, drainer, 'drain', what, 0, () => {
        void run().then(() => {
          done++
        })
      })
    await loop.run(loop.now + HEALED_WITHIN, () => this.#verdicts.isOver || done === jobs.length)
    return !this.#verdicts.isOver && done === jobs.length
  }

  /** How much of the metadata each node has applied. */
  #metadataAt(): string {
    return this.#cluster.machines
      .filter(machine => !this.#bad.isOut(machine))
      .map(({incarnation}) => incarnation?.view?.group(METADATA_GROUP)?.applied)
      .join(' ')
  }

  /** Why the cluster has not settled. */
  #unsettled(): string | undefined {
    return unsettled({
      machines: this.#cluster.machines,
      bad: this.#bad,
      known: this.#known,
      members: this.#members,
      clients: this.#clients,
      topics: this.#schedule.topics,
    })
  }

  #judgeEnd(checks: readonly string[]): void {
    const {machines, loop} = this.#cluster
    const {history, gone} = this.#renewed.judged(this.#clients.history, {
      isDeleted: key => this.#known.isDeleted(key),
      lastKnownMs: key => (this.#known.lastKnown.get(key) ?? 0) / 1_000,
      fail: (check, text) => this.#verdicts.violate(check, text),
    })
    this.#evidence.history = history
    this.#evidence.readings = machines.flatMap(({incarnation}) =>
      incarnation?.view && !this.#bad.isOut(incarnation.machine)
        ? [readingOf(incarnation, incarnation.view, loop.now / 1_000)]
        : [],
    )
    const nowMs = loop.now / 1_000 + 1
    this.#evidence.disks = machines
      .filter(m => !this.#bad.isWiped(m))
      .map(machine => ({machine, ...readWalNodeAndRecords(machine.disk.readOnly(), '.', undefined)}))
      .map(({machine, groups, records}) => ({
        node: machine.id,
        dir: machine.name,
        after: '',
        copiedAtMs: nowMs,
        groups: groups.filter(g => !this.#bad.isDamaged(machine.id, g.group)),
        records: records.map(r => ({
          ...r,
          group: this.#renewed.keyOf(machine, r.group),
        })),
      }))
    for (const id of checks) this.#verdicts.judge(id, this.#evidence, 'the end')
    // Promises about deleted topics end, but what nodes reported of them has to be consistent.
    if (gone.length === 0) return
    const ofDeleted = {...emptyEvidence(), history: gone}
    for (const id of checks) if (id.startsWith('H')) this.#verdicts.judge(id, ofDeleted, 'topics that are deleted')
  }
}

/** The parts of the broker, with what the schedule says of its logs. */
function partsOf({parts = defaultBrokerParts, schedule: {readAtStart}}: RunOptions): BrokerParts {
  return readAtStart === undefined ? parts : {...parts, wal: {...parts.wal, readAtStart: () => readAtStart}}
}

/** No part of the broker is replaced, and no setting differs from those of the scenario. */
function isAsShipped({parts, schedule, settings}: RunOptions): boolean {
  const scenario = scenarioNamed(schedule.scenario)
  const [own, usual] = [schedule, scenario].map(of => JSON.stringify([of?.settings, of?.core]))
  return !parts && !settings && own === usual
}

function allEqual(figures: string): boolean {
  return new Set(figures.split(' ')).size === 1
}

function describe(one: object): string {
  const {atMs: _at, do: _do, ...rest} = one as {atMs: number; do: string}
  return JSON.stringify(rest)
}
