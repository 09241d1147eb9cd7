import type {NodeId} from '../../base/ids.ts'
import type {Deed} from '../api.ts'
import type {LabTopics} from '../lab-topics.ts'
import type {User, UserWorld} from './world.ts'

/** Creates a topic, adds a partition to it, and deletes it, each through a drawn node. Then the next one. */
export class TopicOwner implements User {
  readonly #world: UserWorld
  readonly #name: string
  readonly #topics: LabTopics

  /** `name` is how the names of its topics begin. */
  constructor(world: UserWorld, name: string, topics: LabTopics) {
    this.#world = world
    this.#name = name
    this.#topics = topics
  }

  async work(): Promise<void> {
    const topics = this.#topics
    for (let made = 1; await this.#world.rest(0); made++) {
      const name = `${this.#name}-${made}`
      // An order without an answer may be carried out at any time, so nobody gives another about that topic.
      if (!(await this.#order('topic', through => topics.create(name, through)))) continue
      if (!(await this.#order('partition', through => topics.enlarge(name, through, 2)))) continue
      await this.#order('deletion', through => topics.remove(name, through))
    }
  }

  /** True when it was acknowledged. */
  async #order(deed: Deed, give: (through: {id: NodeId}) => Promise<boolean>): Promise<boolean> {
    if (!(await this.#world.rest(3))) return false
    const nodes = this.#topics.nodes()
    if (nodes.length === 0) return false
    const id = nodes[this.#world.random.below(nodes.length)]
    if (!(await give({id}))) return false
    await this.#world.acknowledged(deed, id)
    return true
  }
}
