import type {NodeId, Offset} from '../../base/ids.ts'
import {SeededRandom} from '../../base/random.ts'
import {KafkaCluster} from '../../client/metadata.ts'
import {type Access, clientPorts} from '../../io/node/client-ports.ts'
import {given} from '../../io/node/given-time.ts'
import type {Address} from '../../io/ports.ts'
import type {Cluster, Deed} from '../../verify/lab/api.ts'
import type {LabTopics} from '../../verify/lab/topics.ts'
import {after} from '../after.ts'
import {begun} from '../begun.ts'
import {type DrainWorld, drain} from '../drain.ts'
import {rest} from '../rest.ts'
import {Member} from './member.ts'
import {TopicOwner} from './topic-owner.ts'
import {Trimmer} from './trimmer.ts'
import type {User, UserWorld} from './world.ts'
import {Writer} from './writer.ts'

/** So many paces fit into the time that an election may take: a pace is 200 ms with the embedded broker. */
const PACES = 25
const AGAIN_MS = 20
/** Small, so that deletions remove files. Apache Kafka takes no less than 1 MiB. */
const SEGMENT_BYTES = {embedded: 64 * 1_024, foreign: 1_024 * 1_024}

export interface CrowdWorld extends DrainWorld {
  topics: LabTopics
  /** Asks every node for its topics; kept as evidence. */
  askTopics(): Promise<void>
  access: Access
  /** Where the nodes that there are now take clients. */
  addresses(): readonly Address[]
  tag: string
  seed: number
  replicas: number
  patienceMs: number
}

/** Why a load has no crowd on this cluster; undefined: it may have one. */
export function whyNoCrowd({acks, isScratch, syncsOnlyWith}: Cluster): string | undefined {
  if (!isScratch) return 'a cluster of your own is used as little as possible'
  if (acks !== 'all') return 'this engine is loaded with acks=1 alone'
  if (syncsOnlyWith !== undefined) return `without ${syncsOnlyWith} this engine may lose anything with its power`
  return undefined
}

/**
 * A few users who do what a steady load does not, all the time and side by side. Each draws from the seed what it does
 * next, and all that they do is evidence: in the history, or among the orders about topics.
 */
export class Crowd {
  readonly #world: CrowdWorld
  readonly #topic: string
  readonly #over = new AbortController()
  readonly #clients: KafkaCluster[] = []
  readonly #trimmer: Trimmer
  readonly #users: readonly User[]
  #working: Promise<unknown> = Promise.resolve()
  #awaited: {deed: Deed; reached(by: NodeId): Promise<unknown>} | undefined

  constructor(world: CrowdWorld) {
    this.#world = world
    this.#topic = `crowd-${world.tag}`
    this.#trimmer = new Trimmer(this.#worldOf('trimmer'))
    const position = (): Offset => this.#trimmer.position
    this.#users = [
      new Writer(this.#worldOf('writer'), world.patienceMs),
      this.#trimmer,
      ...['a', 'b'].flatMap(n => [
        new Member(this.#worldOf(`member-${n}`), `crowd-member-${n}`, position),
        new TopicOwner(this.#worldOf(`owner-${n}`), `${this.#topic}-${n}`, world.topics),
      ]),
    ]
  }

  async start(): Promise<void> {
    const {access, clients, replicas} = this.#world
    const configs = {'segment.bytes': String(SEGMENT_BYTES[access.foreign ? 'foreign' : 'embedded'])}
    await begun(() => clients.createTopic(this.#topic, 1, replicas, configs))
    this.#working = Promise.all(this.#users.map(user => user.work()))
    // Whoever stops the crowd hears of it.
    this.#working.catch(() => undefined)
  }

  /** As `load.after`. */
  async after(deed: Deed, run: (by: NodeId) => Promise<unknown>, withinMs: number): Promise<boolean> {
    let running: Promise<unknown> | undefined
    this.#awaited = {
      deed,
      reached: by => {
        this.#awaited = undefined
        running = (async () => run(by))()
        return running.catch(() => undefined)
      },
    }
    await given.until(async () => (running || this.#world.signal.aborted ? true : undefined), {
      withinMs,
      everyMs: AGAIN_MS,
    })
    this.#awaited = undefined
    await running
    return running !== undefined
  }

  /** The users end what they have begun. */
  async end(withinMs: number): Promise<void> {
    this.#over.abort()
    const waited = new AbortController()
    await Promise.race([this.#working, after(withinMs, waited.signal)]).finally(() => waited.abort())
  }

  /** Asks once more for all that was acknowledged. */
  async drain(withinMs: number): Promise<void> {
    const lastLook = async (user: User): Promise<unknown> =>
      given.until(async () => ((await user.look?.()) === false ? undefined : true), {withinMs, everyMs: AGAIN_MS})
    // A deletion without an answer may still be carried out: the reader begins behind it.
    const place = {topic: this.#topic, partition: 0, from: this.#trimmer.deletedTo}
    await Promise.all([...this.#users.map(lastLook), drain(this.#world, place, {withinMs}), this.#world.askTopics()])
  }

  close(): void {
    this.#over.abort()
    for (const client of this.#clients) client.close()
  }

  #worldOf(name: string): UserWorld {
    const {access, addresses, history, patienceMs, seed} = this.#world
    const {signal} = this.#over
    const random = new SeededRandom(`${seed} crowd ${name}`)
    const client = new KafkaCluster(clientPorts(access), addresses, `chronik-verify-crowd-${name}`)
    this.#clients.push(client)
    return {
      history,
      client,
      random,
      topic: this.#topic,
      rest: async paces => {
        const share = (50 + random.below(100)) / 100
        await rest((share * paces * patienceMs) / PACES, signal)
        return !signal.aborted
      },
      hasEnded: () => signal.aborted,
      acknowledged: async (deed, by) => {
        if (by !== undefined && this.#awaited?.deed === deed) await this.#awaited.reached(by)
      },
    }
  }
}
