import {ChronikError, EXIT, UsageError} from '../../base/errors.ts'
import type {NodeId} from '../../base/ids.ts'
import {nodeNames} from '../../base/node-names.ts'
import {oneLine} from '../../base/one-line.ts'
import {formatDuration} from '../../base/units.ts'
import type {Requester} from '../../contracts/action.ts'
import type {Fact, Outcome} from '../../contracts/fact.ts'
import {kafkaApi} from '../../contracts/kafka-apis.ts'
import type {Delivery, Message, Rule} from '../../faults/interceptor.ts'
import type {RequestFault} from '../../faults/kinds/request.ts'
import type {KafkaLink, Links} from '../links/links.ts'
import {isProbe} from '../links/probe.ts'
import type {Fault, FaultList} from './list.ts'

const DONE = {hold: 'held', delay: 'held', duplicate: 'duplicated', drop: 'dropped'}
const DELIVERED: Record<Delivery, string> = {
  answered: 'released, and the node responded',
  sent: 'released',
  lost: 'never delivered: its connection was closed or blocked',
}
const CLIENT_ID_SHOWN = 80

/** Faults on one Kafka request or response. Each is armed until a message matches, and ends with that message. */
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
  arm(spec: RequestFault, nodes: NodeId[], by: Requester): Outcome {
    const {how, from = 'clients', clientId, forMs} = spec
    if ((how === 'delay') !== (spec.byMs !== undefined))
      throw new UsageError('byMs is required for a delay, and not allowed for other request faults.')
    const api = kafkaApi(spec.api)
    const links = this.#linksOf(from, nodes)
    const receivers = nodes.filter(node => links.some(link => link.to === node))
    const side = spec.response ? 'response' : 'request'
    const when = `${spec.byMs === undefined ? '' : ` by ${formatDuration(spec.byMs)}`}${spec.skip ? ` after ${spec.skip} others` : ''}`
    const what = `${how} one ${api.name} ${side} ${route(spec, from, clientId, receivers)}${when}`
    const fault = this.#faults.begin({kind: 'link', what, nodes: receivers, forMs}, by, () => ({disarm: true}))
    fault.proof = `no ${side} has matched yet`
    let skip = spec.skip ?? 0
    const rules = links.map(
      (link): Rule => ({
        side,
        matches: header =>
          header.key === api.key && (clientId === undefined || header.clientId === clientId) && !isProbe(header),
        apply: message => {
          if (skip-- > 0) return
          disarm()
          const {header} = message
          const way = route(spec, link.from, header.clientId, [link.to])
          fault.nodes = [link.to]
          this.#faults.proven(fault, `${DONE[how]} the ${api.name} v${header.version} ${side} ${way}`)
          this.#inject(fault, spec, message)
        },
      }),
    )
    const disarm = (): void => {
      for (const [at, link] of links.entries()) link.rules.delete(rules[at])
    }
    for (const [at, link] of links.entries()) link.rules.add(rules[at])
    this.#endings.set(fault, async () => {
      disarm()
      return this.#end(fault, `no ${side} matched`)
    })
    return {
      did: receivers.map(node => ({node, outcome: 'applied', effect: 'armed', event: fault.event})),
      facts: [{fact: 'fault', name: fault.name, kind: fault.kind, what: `fault armed: ${what}`, forMs}],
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
