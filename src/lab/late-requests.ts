import type {Limit} from '../base/contracts/limits.ts'
import {ChronikError} from '../base/errors.ts'
import {type Access, clientPorts} from '../base/io/node/client-ports.ts'
import {judgeLateRequest, type LateRequestHistory, type TransactionProtocol} from '../checks/late-request.ts'
import {type Judgement, notApplicable, unknown} from '../checks/verdict.ts'
import {NoResponse} from '../protocol/client/connection.ts'
import {KafkaCluster} from '../protocol/client/metadata.ts'
import {LATE_CASES, type LateApi, type LateCase} from '../workloads/transactions/late-cases.ts'
import {Inconclusive, LATE_PARTITIONS, LateRun} from '../workloads/transactions/late-run.ts'
import {whyNoKip890} from '../workloads/transactions/scripted-producer.ts'
import type {ArmedFault, Cluster, LateRequests, Topics} from './api.ts'
import {givenClock} from './conformance.ts'

/** An election during a test case makes it inconclusive. */
const ATTEMPTS = 3
const REQUEST_MS_MIN = 15_000

export interface LateRequestsContext {
  cluster: Cluster
  topics: Topics
  access: Access
  seed: number
  judged(title: string, judgement: Judgement): void
  note(text: string): void
}

/** Runs the test cases in which the proxy delivers a request of a transaction late. */
export class LabLateRequests implements LateRequests {
  readonly #context: LateRequestsContext
  readonly #hazards: string[] = []
  /** Reused by the next test case, unless a transaction may still be open in it. */
  #topic: string | undefined
  #runs = 0

  constructor(context: LateRequestsContext) {
    this.#context = context
  }

  /** For the report. */
  get findings(): string[] {
    if (this.#hazards.length === 0) return []
    return [
      `Hazard of the old transaction protocol (KAFKA-17754): a late request acts on the producer's next transaction. Seen: ${this.#hazards.join(', ')}. Preventing it needs KIP-890 (transaction.version 2) in both broker and client.`,
    ]
  }

  /** A hazard lets a late request change a transaction, so a pass does not show that such requests are harmless. */
  get limits(): Limit[] {
    return this.findings.map(why => ({id: 'late-requests', what: 'late requests of the old protocol', why}))
  }

  async run(api: LateApi, protocol: TransactionProtocol): Promise<void> {
    const {judged, note} = this.#context
    for (const testCase of LATE_CASES.filter(one => one.api === api && (one.only ?? protocol) === protocol)) {
      const {judgement, hazard} = await this.#judge(testCase, protocol)
      judged(`${testCase.name} has no effect`, judgement)
      if (hazard) this.#hazards.push(`${testCase.name} (${hazard})`)
      if (hazard || judgement.result === 'pass') note(`${testCase.name}: ${hazard ? 'HAZARD' : judgement.seen}`)
    }
  }

  async #judge(testCase: LateCase, protocol: TransactionProtocol): Promise<ReturnType<typeof judgeLateRequest>> {
    for (let attempt = 1; ; attempt++)
      try {
        const history = await this.#attempt(testCase, protocol)
        return typeof history === 'string' ? {judgement: notApplicable(history)} : judgeLateRequest(history)
      } catch (error) {
        if (error instanceof ChronikError && error.code === 'CHRONIK_NOT_APPLICABLE')
          return {judgement: notApplicable(error.message)}
        if (!(error instanceof Inconclusive || error instanceof NoResponse)) throw error
        this.#topic = undefined
        if (attempt < ATTEMPTS) continue
        const because = `the test case did not complete in ${ATTEMPTS} attempts`
        return {
          judgement: unknown({
            reason: 'not exercised',
            expected: 'the request is delivered late',
            seen: error.message,
            because,
          }),
        }
      }
  }

  /** A text says why the brokers do not offer the protocol. */
  async #attempt(testCase: LateCase, protocol: TransactionProtocol): Promise<LateRequestHistory | string> {
    const {access, cluster, seed, topics} = this.#context
    const withinMs = Math.max(REQUEST_MS_MIN, cluster.failoverTimeoutMs)
    const name = `late-${++this.#runs}-${seed.toString(36)}`
    const {bootstrap, nodes} = cluster.snapshot()
    const brokers = nodes.filter(n => n.state === 'up' && bootstrap.includes(`${n.kafka.host}:${n.kafka.port}`))
    if (brokers.length === 0) throw new Inconclusive('no broker is running')
    const ports = {...clientPorts(access), clock: givenClock}
    const addresses = brokers.map(n => n.kafka)
    const [client, heldClient] = [name, `${name}-held`].map(id => new KafkaCluster(ports, addresses, id))
    let fault: ArmedFault | undefined
    try {
      const whyNot = protocol === 'KIP-890' ? await whyNoKip890(client.any(), withinMs) : undefined
      if (whyNot !== undefined) return whyNot
      fault = await cluster.request({how: 'hold', api: testCase.api, clientId: heldClient.clientId})
      if (
        !this.#topic &&
        !(await topics.create(name, cluster.node(brokers[0].id), {partitions: LATE_PARTITIONS.length}))
      )
        throw new Inconclusive(`the topic ${name} was not created`)
      const topic = this.#topic ?? name
      const run = new LateRun({client, heldClient, fault, protocol, topic, transactionalId: name, withinMs})
      const history = await run.run(testCase)
      this.#topic = history.hanging.length === 0 ? topic : undefined
      return history
    } finally {
      client.close()
      heldClient.close()
      await fault?.undo()
    }
  }
}
