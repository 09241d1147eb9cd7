import type {Requester} from '../../../base/contracts/action.ts'
import type {ActionOutcome, Fact} from '../../../base/contracts/fact.ts'
import {ChronikError, EXIT, UsageError} from '../../../base/errors.ts'
import type {NodeId} from '../../../base/ids.ts'
import {nodeNames} from '../../../base/node-names.ts'
import {oneLine} from '../../../base/one-line.ts'
import type {Random} from '../../../base/random.ts'
import {formatDuration} from '../../../base/units.ts'
import {kafkaApi} from '../../../protocol/kafka/api-names.ts'
import type {RequestHeader} from '../../../protocol/kafka/request-header.ts'
import {kafkaError} from '../../faults/errors/error-names.ts'
import {errorRule} from '../../faults/errors/error-rule.ts'
import {type TopicNames, topicNamesRule} from '../../faults/errors/topic-names.ts'
import type {Delivery, Message, Rule} from '../../faults/interceptor.ts'
import type {RequestFault} from '../../faults/kinds/request.ts'
import type {KafkaLink, Links} from '../links/links.ts'
import {isProbe} from '../links/probe.ts'
import type {Fault, FaultList} from './list.ts'

const DONE = {hold: 'held', delay: 'held', duplicate: 'duplicated', drop: 'dropped', fail: 'failed'}
const DELIVERED: Record<Delivery, string> = {
  answered: 'released, and the node responded',
  sent: 'released',
  lost: 'never delivered: its connection was closed or blocked',
}
const CLIENT_ID_SHOWN = 80
const ONLY_FOR_FAIL = ['error', 'topic', 'partition', 'count', 'probability'] as const

interface ArmContext {
  by: Requester
  random: Random
  lookUp(topic: string): Promise<TopicNames>
}

/** Faults on Kafka requests and responses. Each is armed until it has had its number of messages. */
export class RequestFaults {
  readonly #faults: FaultList
  readonly #links: () => Links
  /** Ends a fault, and says what became of its message. */
  readonly #endings = new WeakMap<Fault, () => Promise<string>>()

  /** `links` throws if the cluster has no proxies. */
  constructor(faults: FaultList, links: () => Links) {
    this.#faults = faults
    this.#links = links
  }

  /** `nodes` are the receivers of the request. */
  async arm(spec: RequestFault, nodes: NodeId[], {by, random, lookUp}: ArmContext): Promise<ActionOutcome> {
    validate(spec)
    const {how, topic, error, forMs, probability} = spec
    const links = this.#linksOf(spec.from ?? 'clients', nodes)
    const names: TopicNames = topic === undefined ? new Map() : await lookUp(topic)
    const limit = how === 'fail' ? spec.count : 1
    let skip = spec.skip ?? 0
    let taken = 0
    const ending = (): string => (taken > 0 ? `${sideOf(spec)}s failed: ${taken}` : `no ${sideOf(spec)} matched`)
    const takes = (link: KafkaLink, header: RequestHeader): boolean => {
      if (skip-- > 0 || (probability !== undefined && random.u32() >= probability * 2 ** 32)) return false
      if (limit === 1) fault.nodes = [link.to]
      if (++taken === 1) this.#faults.proven(fault, describeMatch(spec, link, header))
      if (taken === limit) disarm()
      if (taken === spec.count) this.#end(fault, ending())
      return true
    }
    const disarm = install(links, link => {
      const rule =
        error === undefined
          ? messageRule(spec, message => takes(link, message.header) && this.#inject(fault, spec, message))
          : errorRule({...spec, error, takes: header => takes(link, header)}, names)
      return [...(topic === undefined ? [] : [topicNamesRule(names)]), forClient(rule, spec.clientId)]
    })
    const receivers = nodes.filter(node => links.some(link => link.to === node))
    const what = describe(spec, receivers)
    const fault = this.#faults.begin({kind: 'link', what, nodes: receivers, forMs}, by, () => ({disarm: true}))
    fault.proof = `no ${sideOf(spec)} has matched yet`
    this.#endings.set(fault, async () => {
      disarm()
      return this.#end(fault, ending())
    })
    const note = topic !== undefined && names.size === 0 ? ' (the topic does not exist yet)' : ''
    return {
      did: receivers.map(node => ({node, outcome: 'applied', effect: 'armed', event: fault.event})),
      facts: [{fact: 'fault', name: fault.name, kind: fault.kind, what: `fault armed: ${what}${note}`, forMs}],
    }
  }

  /** Disarms the fault, or releases the message that it holds. */
  async heal(fault: Fault): Promise<Fact> {
    return {fact: 'healed', name: fault.name, how: (await this.#endings.get(fault)?.()) ?? 'it has ended'}
  }

  #inject(fault: Fault, {how, byMs}: RequestFault, message: Message): void {
    if (how === 'drop' || how === 'duplicate') {
      message[how]()
      this.#end(fault, how === 'drop' ? 'its connection was closed' : 'sent twice')
      return
    }
    const {release, delivery} = message.hold()
    const timer = byMs === undefined ? undefined : setTimeout(release, byMs)
    const ended = delivery.then(result => {
      clearTimeout(timer)
      return this.#end(fault, DELIVERED[result])
    })
    this.#endings.set(fault, () => {
      release()
      return ended
    })
  }

  #end(fault: Fault, how: string): string {
    this.#endings.delete(fault)
    this.#faults.healed(fault, how)
    return how
  }

  #linksOf(from: NonNullable<RequestFault['from']>, nodes: readonly NodeId[]): KafkaLink[] {
    if (nodes.every(node => node === from)) throw new UsageError(`n${from} has no link to itself.`)
    const links = this.#links()
      .kafkaLinks()
      .filter(link => nodes.includes(link.to) && (from === 'nodes' ? link.from !== 'clients' : link.from === from))
    if (links.length > 0) return links
    const between = from === 'clients' ? 'from clients' : 'between these nodes'
    const message = `Not supported: no link ${between} carries Kafka's protocol without TLS.`
    throw new ChronikError('CHRONIK_NOT_APPLICABLE', EXIT.labState, message)
  }
}

function validate(spec: RequestFault): void {
  if ((spec.how === 'delay') !== (spec.byMs !== undefined))
    throw new UsageError('byMs is required for a delay, and not allowed for other request faults.')
  if (spec.how === 'fail' && spec.error === undefined) throw new UsageError('error is required to fail a request.')
  const misplaced = spec.how !== 'fail' && ONLY_FOR_FAIL.find(field => spec[field] !== undefined)
  if (misplaced) throw new UsageError(`${misplaced} is allowed only with how: 'fail'.`)
}

function sideOf({response}: RequestFault): Rule['side'] {
  return response ? 'response' : 'request'
}

function messageRule(spec: RequestFault, apply: Rule['apply']): Rule {
  const {key} = kafkaApi(spec.api)
  return {side: sideOf(spec), matches: header => header.key === key, apply}
}

function forClient(rule: Rule, clientId: string | undefined): Rule {
  return {
    ...rule,
    matches: header =>
      rule.matches(header) && (clientId === undefined || header.clientId === clientId) && !isProbe(header),
  }
}

/** Adds rules to each link, and returns a function that removes them. */
function install(links: readonly KafkaLink[], rulesFor: (link: KafkaLink) => Rule[]): () => void {
  const added = links.flatMap(link => rulesFor(link).map(rule => ({link, rule})))
  for (const {link, rule} of added) link.rules.add(rule)
  return () => {
    for (const {link, rule} of added) link.rules.delete(rule)
  }
}

/** `fail 2 Produce requests for orders/0 from a client to n1 with INVALID_RECORD` */
function describe(spec: RequestFault, receivers: readonly NodeId[]): string {
  const {how, count, topic, partition, error, probability, byMs, skip} = spec
  const message = `${kafkaApi(spec.api).name} ${sideOf(spec)}`
  const parts = [
    how,
    how !== 'fail' || count === 1 ? `one ${message}` : `${count ?? 'the'} ${message}s`,
    topic !== undefined && `for ${oneLine(topic)}${partition === undefined ? '' : `/${partition}`}`,
    route(spec, spec.from ?? 'clients', spec.clientId, receivers),
    error !== undefined && `with ${kafkaError(error).name}`,
    probability !== undefined && `and probability ${probability}`,
    byMs !== undefined && `by ${formatDuration(byMs)}`,
    skip && `after ${skip} others`,
  ]
  return parts.filter(Boolean).join(' ')
}

function describeMatch(spec: RequestFault, {from, to}: KafkaLink, {version, clientId}: RequestHeader): string {
  return `${DONE[spec.how]} the ${kafkaApi(spec.api).name} v${version} ${sideOf(spec)} ${route(spec, from, clientId, [to])}`
}

/** `from client "billing" to n1 n2` */
function route(
  {response}: RequestFault,
  from: NonNullable<RequestFault['from']>,
  clientId: string | null | undefined,
  nodes: readonly NodeId[],
): string {
  const id = clientId ? ` "${oneLine(clientId.slice(0, CLIENT_ID_SHOWN))}"` : ''
  const kind = from === 'clients' ? (id ? 'client' : 'a client') : from === 'nodes' ? 'a node' : `n${from}`
  return response ? `from ${nodeNames(nodes)} to ${kind}${id}` : `from ${kind}${id} to ${nodeNames(nodes)}`
}
