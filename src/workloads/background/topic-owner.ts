import type {NodeId} from '../../base/ids.ts'
import type {OperationType} from './operation-types.ts'
import type {TopicAdmin, Worker, WorkerContext} from './worker.ts'

/** More topics would make every start of a node slower. */
const IN_DOUBT_MAX = 3

/** Repeatedly creates a topic, adds a partition and deletes the topic, each through a random node. */
export class TopicOwner implements Worker {
  readonly #context: WorkerContext
  readonly #name: string
  readonly #topics: TopicAdmin

  /** `name` is the prefix of its topic names. */
  constructor(context: WorkerContext, name: string, topics: TopicAdmin) {
    this.#context = context
    this.#name = name
    this.#topics = topics
  }

  async run(): Promise<void> {
    const topics = this.#topics
    const remove = (name: string): Promise<boolean> =>
      this.#request('deletion', through => topics.remove(name, through))
    /** Topics with a request that got no response. They are left alone for a while, since it may still take effect. */
    const inDoubt: string[] = []
    for (let made = 1; !this.#context.hasEnded(); made++) {
      const name = `${this.#name}-${made}`
      const isGone =
        (await this.#request('topic', through => topics.create(name, through))) &&
        (this.#context.unsupported['create-partitions'] !== undefined ||
          (await this.#request('partition', through => topics.addPartitions(name, through, 2)))) &&
        (await remove(name))
      if (!isGone) inDoubt.push(name)
      if (inDoubt.length > IN_DOUBT_MAX) await remove(inDoubt.shift() as string)
    }
  }

  /** True when it was acknowledged. */
  async #request(type: OperationType, send: (through: {id: NodeId}) => Promise<boolean>): Promise<boolean> {
    if (!(await this.#context.rest(3))) return false
    const nodes = this.#topics.nodes()
    if (nodes.length === 0) return false
    const id = nodes[this.#context.random.below(nodes.length)]
    if (!(await send({id}))) return false
    await this.#context.acknowledged(type, id)
    return true
  }
}
