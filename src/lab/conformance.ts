import {DEFAULT_SETTINGS} from '../base/contracts/node-config.ts'
import type {NodeId} from '../base/ids.ts'
import {type Access, clientPorts} from '../base/io/node/client-ports.ts'
import {nodeClock} from '../base/io/node/clock.ts'
import {timeoutClock} from '../base/io/node/timeout-clock.ts'
import type {Address, Clock} from '../base/io/ports.ts'
import {SeededRandom} from '../base/random.ts'
import {type ConformanceRun, judgeConformanceRuns, RUNS_MAX, unplannedElection} from '../checks/conformance.ts'
import type {Evidence} from '../checks/evidence.ts'
import {type Judgement, notApplicable} from '../checks/verdict.ts'
import {readSpec} from '../cluster/supervisor/files/spec.ts'
import {contractOf} from '../engines/index.ts'
import {KafkaCluster} from '../protocol/client/metadata.ts'
import {CheckingClient} from '../workloads/conformance/client.ts'
import {Sessions} from '../workloads/conformance/sessions.ts'
import type {Nodes} from '../workloads/conformance/target.ts'
import {runTestCase, TEST_CASES, type TestCase, testCaseNamed} from '../workloads/conformance/test-cases.ts'
import type {Cluster, ConformanceClient} from './api.ts'
import {restoreCluster} from './continue-on-failure.ts'

/** The replication factor of the test topics. With fewer, no partition could lose its leader. */
const REPLICAS = 3
/** The expected responses assume the defaults of these settings. */
const ASSUMED = ['retention.ms', 'retention.bytes', 'message.max.bytes', 'min.insync.replicas'] as const

/** A JVM that has just started can take seconds over a request, and sessions must outlast that. */
const SLOW_TIMEOUT_FACTOR = 3
/** A broker whose own sessions are as short as this responds quickly enough for those of the simulator. */
const SHORT_SESSION_MS = 1_000
const REPORTED_MS = 300

/** Limits exclude the time spent waiting for a CPU. */
export const givenClock: Clock = {
  ...nodeClock,
  monotonicMs: () => timeoutClock.countedSince(0),
  after: (ms, run) => ({cancel: timeoutClock.after(ms, run)}),
}

export interface ConformanceContext {
  cluster: Cluster
  access: Access
  addressOf(node: NodeId): Address
  seed: number
  evidence: Evidence
  judged(title: string, judgement: Judgement): void
  note(text: string): void
}

/** Runs the conformance test cases, which the simulator runs too, on a cluster of real processes. */
export class LabConformanceClient implements ConformanceClient {
  readonly testCases = TEST_CASES.map(({name}) => name)
  readonly #context: ConformanceContext
  /** Each run has its own topic. */
  #runs = 0

  constructor(context: ConformanceContext) {
    this.#context = context
  }

  get whyNot(): string | undefined {
    const {cluster} = this.#context
    const {dir, settings} = cluster.snapshot()
    if (!cluster.has('conformance')) return cluster.whyNot('conformance')
    if (!cluster.isTemporary)
      return 'the conformance tests leave groups and transactions behind, so they need a temporary cluster'
    if (cluster.brokers.length < REPLICAS) return `the conformance tests need ${REPLICAS} nodes`
    const properties = readSpec(dir)?.engineOptions?.properties
    for (const [name, value] of Object.entries(contractOf(cluster.snapshot()).rules.conformsWith ?? {}))
      if (properties?.[name] !== value)
        return `the expected responses assume ${name}=${value}; declare needs: ['conformance']`
    const other = ASSUMED.find(name => settings[name] !== DEFAULT_SETTINGS[name])
    return other && `the expected responses assume ${other}=${DEFAULT_SETTINGS[other]}`
  }

  async run(name: string): Promise<void> {
    const {judged, note} = this.#context
    const title = 'every response is as expected'
    const {whyNot} = this
    if (whyNot !== undefined) return judged(title, notApplicable(whyNot))
    const attempts: ConformanceRun[] = []
    do {
      await this.#settle()
      attempts.push(await this.#runOnce(testCaseNamed(name), 2 ** attempts.length))
    } while (attempts.length < RUNS_MAX && attempts.at(-1)?.explained !== undefined)
    const judgement = judgeConformanceRuns(attempts)
    judged(title, judgement)
    if (judgement.result === 'pass') note(judgement.seen)
  }

  async #settle(): Promise<void> {
    const {cluster} = this.#context
    if (cluster.snapshot().nodes.some(({state}) => state !== 'up')) await restoreCluster(cluster)
    const within = {withinMs: 2 * cluster.failoverTimeoutMs}
    await Promise.all(cluster.nodes.map(node => cluster.until(node.caughtUp, within)))
  }

  /** `timeoutFactor`: the length of its sessions, relative to the simulator's. */
  async #runOnce(testCase: TestCase, timeoutFactor: number): Promise<ConformanceRun> {
    const {access, addressOf, cluster, evidence, seed} = this.#context
    const nodes = cluster.brokers.map(({id}) => id)
    const ports = {...clientPorts(access), clock: givenClock}
    const clients = ['visitor', 'visitor-waits'].map(id => new KafkaCluster(ports, nodes.map(addressOf), id))
    const factor = timeoutFactor * (cluster.sessionTimeoutMs > SHORT_SESSION_MS ? SLOW_TIMEOUT_FACTOR : 1)
    const leeway = {graceMs: (factor * cluster.failoverTimeoutMs) / 2, timeoutFactor: factor}
    const sessions = new Sessions()
    const asker = new CheckingClient(clients, {
      nodes,
      replicas: REPLICAS,
      address: addressOf,
      leeway,
      sessions,
      differences: cluster.differsFromKafka,
    })
    const topic = `visited-${++this.#runs}`
    const beganMs = performance.now()
    try {
      const wrong = await runTestCase(asker, testCase, {
        topic,
        nodes: nodesOf(cluster),
        keepsAcls: !asker.differs('optional-acls') || cluster.snapshot().settings.acls === 'kept',
        clocksAgree: true,
        // A repeated run makes the same random choices.
        random: new SeededRandom(`${seed} ${testCase.name}`),
      })
      if (wrong === undefined) return {right: asker.right, wrong, explained: undefined}
      const {expired} = sessions
      // A response can arrive before the node's report of the election that caused it.
      const election = (): string | undefined => unplannedElection(evidence, topic, beganMs)
      return {right: asker.right, wrong, explained: expired ?? (await cluster.seen(election, {withinMs: REPORTED_MS}))}
    } finally {
      for (const client of clients) client.close()
    }
  }
}

function nodesOf(cluster: Cluster): Nodes {
  return {
    kill: id => cluster.node(id).kill(),
    stop: id => cluster.node(id).stop(),
    start: id => cluster.node(id).start(),
    restartAll: async () => {
      await cluster.kill({role: 'all'})
      await cluster.disks()
      await cluster.start({role: 'all'})
    },
  }
}
