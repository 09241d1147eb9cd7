import {appendFileSync, readFileSync, rmSync} from 'node:fs'
import {join} from 'node:path'
import type {Admin} from 'kafkajs'
import {timeoutClock} from '../base/io/node/timeout-clock.ts'
import type {KafkaClients} from '../workloads/clients/kafkajs.ts'

/** In the cluster directory: the topics that the next run may delete, one name per line. */
const FILE = 'verify-topics'
const WITHIN_MS = 10_000
const AGAIN_MS = 100

/**
 * The topics that a run creates on a user's cluster, and deletes at its end. Existing topics are never touched. A
 * killed run leaves its topics to the next one: those with its seed in their name are recorded before they are created.
 * A topic with a plain name such as `orders` stays in that case, because the user may have started to use it.
 */
export class CreatedTopics {
  readonly #path: string
  readonly #clients: KafkaClients
  readonly #before: ReadonlySet<string>
  readonly #seeds: readonly string[]
  readonly #made = new Set<string>()

  private constructor(path: string, clients: KafkaClients, before: ReadonlySet<string>, seeds: readonly string[]) {
    this.#path = path
    this.#clients = clients
    this.#before = before
    this.#seeds = seeds
  }

  /** Deletes the topics that earlier runs left. `seeds`: this run's seed, in each form that topic names use. */
  static async begin(clusterDir: string, clients: KafkaClients, seeds: readonly string[]): Promise<CreatedTopics> {
    const path = join(clusterDir, FILE)
    const left = namesIn(path)
    const before = await deleteThose(clients, name => left.has(name))
    rmSync(path, {force: true})
    return new CreatedTopics(path, clients, new Set(before), seeds)
  }

  /** A topic is about to be created. */
  creates(name: string): void {
    if (this.#before.has(name) || this.#made.has(name)) return
    this.#made.add(name)
    if (this.#seeds.some(seed => name.endsWith(`-${seed}`) || name.includes(`-${seed}-`)))
      appendFileSync(this.#path, `${name}\n`, {mode: 0o600})
  }

  /** Deletes those that still exist. */
  async remove(): Promise<void> {
    if (this.#made.size === 0) return
    await deleteThose(this.#clients, name => this.#made.has(name))
    rmSync(this.#path, {force: true})
  }
}

function namesIn(path: string): Set<string> {
  try {
    return new Set(readFileSync(path, 'utf8').split('\n').filter(Boolean))
  } catch {
    return new Set()
  }
}

/**
 * Deletes the matching topics, and returns the names of the others. A restarted cluster may need time to elect a
 * leader.
 */
async function deleteThose(clients: KafkaClients, which: (name: string) => boolean): Promise<string[]> {
  let why: unknown
  const others = await timeoutClock.until(
    async () => {
      let admin: Admin | undefined
      try {
        admin = await clients.admin('topics')
        const there = await admin.listTopics()
        const topics = there.filter(which)
        if (topics.length > 0) await admin.deleteTopics({topics, timeout: WITHIN_MS})
        return there.filter(name => !which(name))
      } catch (error) {
        why = error
        return undefined
      } finally {
        if (admin) await clients.drop(admin)
      }
    },
    {withinMs: WITHIN_MS, everyMs: AGAIN_MS},
  )
  if (!others) throw why
  return others
}
