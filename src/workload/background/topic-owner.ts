import type {NodeId} from '../../base/ids.ts'
import type {OperationType} from './operation-types.ts'
import type {TopicAdmin, Worker, WorkerWorld} from './world.ts'

/** More topics would make every start of a node slower. */
const IN_DOUBT_MAX = 3

/** Creates a topic, adds a partition to it, and deletes it, each through a drawn node. Then the next one. */
export class TopicOwner implements Worker {
  readonly #world: WorkerWorld
  readonly #name: string
  readonly #topics: TopicAdmin

  /** `name` is how the names of its topics begin. */
  constructor(world: WorkerWorld, name: string, topics: TopicAdmin) {
    this.#world = world
    this.#name = name
    this.#topics = topics
  }

  async run(): Promise<void> {
    const topics = this.#topics
    const remove = (name: string): Promise<boolean> => this.#order('deletion', through => topics.remove(name, through))
    /** An order about each of these had no answer. They are left alone for a while: it may still be carried out. */
    const inDoubt: string[] = []
    for (let made = 1; !this.#world.hasEnded(); made++) {
      const name = `${this.#name}-${made}`
      const isGone =
        (await this.#order('topic', through => topics.create(name, through))) &&
        (this.#world.unsupported['create-partitions'] !== undefined ||
          (await this.#order('partition', through => topics.addPartitions(name, through, 2)))) &&
        (await remove(name))
      if (!isGone) inDoubt.push(name)
      if (inDoubt.length > IN_DOUBT_MAX) await remove(inDoubt.shift() as string)
    }
  }

  /** True when it was acknowledged. */
  async #order(type: OperationType, give: (through: {id: NodeId}) => Promise<boolean>): Promise<boolean> {
    if (!(await this.#world.rest(3))) return false
    const nodes = this.#topics.nodes()
    if (nodes.length === 0) return false
    const id = nodes[this.#world.random.below(nodes.length)]
    if (!(await give({id}))) return false
    await this.#world.acknowledged(type, id)
    return true
  }
}
