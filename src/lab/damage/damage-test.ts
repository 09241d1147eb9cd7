import {SeededRandom} from '../../base/random.ts'
import type {History, LabContext, NodeHandle, Operation} from '../api.ts'
import {leaderIn, type Refusal, refusalOf, rejoin, whileLeader, without} from './serve.ts'
import {patternTarget, recordTarget, type Target} from './target.ts'

export interface Damage {
  how: 'truncate' | 'flip' | 'delete'
  /** A record in the middle of the log, the last record, or a file that matches one of the engine's patterns. */
  where: 'old record' | 'last record' | {pattern: string}
  /** Whether the node crashes or shuts down cleanly first. Many brokers validate their logs only after a crash. */
  after: 'kill' | 'stop'
}

const BATCHES = 5
const BATCH_RECORDS = 20
/** Closes a segment after each batch. */
const SHORT_SEGMENTS = {'segment.ms': '1'}
/** This many empty responses in a row are not a coincidence of timing. */
const EMPTY_READS = 10

/**
 * Tests what a broker serves from a damaged file, without decoding the file. Each `run` writes a new topic, damages one
 * file, restarts the node, makes it the leader, and reads the topic back. The node may repair the damage or refuse to
 * serve. Wrong or missing records fail. A single node has no other copy, so it may lose the records from before the
 * damage, but must keep those that it acknowledges afterwards.
 *
 * Damage may stay in a file unnoticed, so it is always done to the same node. Use one instance per lab.
 */
export class DamageTest {
  readonly #context: LabContext
  readonly #random: SeededRandom
  readonly #within: {withinMs: number}
  #runs = 0
  /** For each pattern that has matched a file: has such a file been damaged? */
  readonly #patterns = new Map<string, boolean>()

  constructor(context: LabContext) {
    this.#context = context
    this.#random = new SeededRandom(`${context.seed} damage`)
    this.#within = {withinMs: context.cluster.failoverTimeoutMs}
  }

  /** The engine's patterns that matched files in earlier runs, but none that was damaged. */
  get untestedPatterns(): string[] {
    return [...this.#patterns].flatMap(([pattern, isTested]) => (isTested ? [] : [pattern]))
  }

  async run(damage: Damage): Promise<void> {
    const {check, cluster, note, seed} = this.#context
    // Brokers without elections tend to fail over to the next id, so one failover reaches the second node.
    const node = cluster.brokers[1] ?? cluster.brokers[0]
    const topic = `damage-${++this.#runs}-${seed.toString(36)}`
    const values = await this.#fill(topic, node)
    if (!values) return this.#unknown('the records to damage are written', `${topic} was not replicated in time`)
    const showsLeader = await cluster.seen(s => leaderIn(s, `${topic}/0`), {
      withinMs: cluster.has('partition-leaders') ? cluster.failoverTimeoutMs : 0,
    })

    await node[damage.after]()
    const target = this.#target(node, topic, values, damage.where)
    const isAlone = !cluster.has('peers')
    // Once the other replicas have acknowledged a later write, they have everything that the damage can destroy.
    if (!target || (!isAlone && !(await this.#write(topic)))) {
      await rejoin(this.#context, node)
      const why = target ? `no write was acknowledged without n${node.id}` : 'no file matches the damage patterns'
      return this.#unknown('a file is damaged', why)
    }
    const {at, file} = target
    const saved = await node.files.saveFile(file)
    if (damage.how === 'delete') await node.files.drop(file)
    else await node.files[damage.how](file, at)
    note(`n${node.id}: ${damage.how} ${file.split('/').at(-1)}${damage.how === 'delete' ? '' : `@${at}`}`)
    await check('fault-happened')

    const serve = (): Promise<Refusal | undefined> =>
      isAlone ? this.#serveAlone(topic, node) : this.#serve(topic, node, showsLeader !== undefined)
    const refusal = (await rejoin(this.#context, node)) ?? (await serve())
    if (refusal === undefined) return
    note(`the node ${refusal}`)
    if (!isAlone) await this.#readBack(topic, 'the other nodes serve every record')
    await node.kill()
    await saved.restore()
    // Otherwise something else than the damage may have kept the node out.
    const still = await rejoin(this.#context, node)
    check.that('the node rejoins once the file is restored', still === undefined || undefined, {
      expected: `n${node.id} catches up`,
      seen: `it ${still ?? 'caught up'}`,
    })
    if (isAlone && still === undefined) await this.#readBack(topic, 'every record is served from the restored file')
  }

  /** Creates a topic with a replica on the node, and returns the values in it. */
  async #fill(topic: string, node: NodeHandle): Promise<string[] | undefined> {
    const {cluster, topics} = this.#context
    const isCreated =
      cluster.has('kafka-protocol') && (await topics.create(topic, node, {on: node, configs: SHORT_SEGMENTS}))
    if (!isCreated) await topics.create(topic, node, {on: node})
    for (let n = 0; n < BATCHES; n++) if (!(await this.#write(topic))) return undefined
    if (!(await cluster.seen(node.caughtUp, this.#within))) return undefined
    if (cluster.has('repeatable-reads')) await topics.readBack(topic, this.#within)
    return topics.acknowledged(topic)
  }

  async #write(topic: string): Promise<boolean> {
    const batch = {withinMs: 2 * this.#within.withinMs, records: BATCH_RECORDS, tracked: true}
    return (await this.#context.topics.write(topic, batch)) !== undefined
  }

  #target({files}: NodeHandle, topic: string, values: string[], where: Damage['where']): Target | undefined {
    const position = where === 'last record' ? 0.99 : (25 + this.#random.below(50)) / 100
    const value = values[where === 'last record' ? values.length - 1 : Math.floor(values.length * position)]
    const target =
      typeof where === 'string'
        ? recordTarget(files, {topic, value, position})
        : patternTarget(files, {topic, position, ...where})
    for (const {file, pattern} of files.damageable())
      this.#patterns.set(pattern, this.#patterns.get(pattern) || file === target?.file)
    return target
  }

  /** Reads the topic through the node, which may notice the damage only now. */
  async #serve(topic: string, node: NodeHandle, showsLeader: boolean): Promise<Refusal | undefined> {
    const {check, cluster, note} = this.#context
    const title = 'the damaged node becomes the leader'
    const refusal = (): Promise<Refusal | undefined> => cluster.seen(s => refusalOf(s, node), {withinMs: 0})
    const read = async (): Promise<void> => {
      const history = await this.#context.topics.readBack(topic, this.#within)
      // A node that notices the damage during the read may refuse to serve it.
      if (hasEnded(history) || !(await refusal()))
        this.#judge('every record is served unchanged after the damage', history)
    }
    if (!showsLeader) {
      check.notApplicable(
        title,
        'the engine does not report which node leads this data; read with each other node down instead',
      )
      await read()
      for (const other of cluster.brokers)
        if (other.id !== node.id && !(await refusal())) await without(this.#context, other, read)
      // A store serves reads on every node, so those above may all have missed the damaged one.
      if (!cluster.has('offsets') && !(await refusal())) await check.replicas()
      return refusal()
    }
    if (await whileLeader(this.#context, node, `${topic}/0`, read)) {
      note('read from it as leader')
      return undefined
    }
    const refused = await refusal()
    if (!refused) this.#unknown(title, `n${node.id} caught up, but was not elected`)
    return refused
  }

  /** A damaged end that recovery leaves in place destroys the records that are appended after it. */
  async #serveAlone(topic: string, node: NodeHandle): Promise<Refusal | undefined> {
    const {check, cluster, topics} = this.#context
    const history = await topics.readBack(topic, this.#within)
    if (!hasEnded(history)) return (await cluster.seen(s => refusalOf(s, node), {withinMs: 0})) ?? 'refused the log'
    check.history('no changed record is served after the damage', history)
    if (history.operations.at(-1)?.topicMissing || !(await this.#write(topic))) return undefined
    await cluster.act({do: 'kill', who: {nodes: [node.id]}, timeoutMs: 0})
    const refusal = await rejoin(this.#context, node)
    const title = 'records written after the damage survive a restart'
    if (refusal === undefined) await this.#readBack(topic, title)
    else check.that(title, false, {expected: 'the node serves them', seen: `it accepted them, and then ${refusal}`})
    return undefined
  }

  async #readBack(topic: string, title: string): Promise<void> {
    this.#judge(title, await this.#context.topics.readBack(topic, this.#within))
  }

  #judge(title: string, history: History): void {
    const {check} = this.#context
    const stuck = stuckRead(history)
    if (!stuck) check.history(title, history)
    else
      check.that(title, false, {
        expected: `the records of ${history.topic}/0 up to the high watermark ${stuck.highWatermark}`,
        seen: `every read at offset ${stuck.from} returns no record and no error`,
      })
  }

  #unknown(title: string, seen: string): void {
    this.#context.check.that(title, undefined, {expected: title, seen})
  }
}

/** Whether the last request of the final read has had a response. */
function hasEnded({operations}: History): boolean {
  const last = operations.at(-1)
  return last?.result === 'ok' && last.final === true
}

/** The last read, if reading ended with responses that report records at an offset but do not return them. */
function stuckRead({operations}: History): Operation | undefined {
  const last = operations.slice(-EMPTY_READS)
  const isStuck = ({from = 0, highWatermark = 0, records, result}: Operation): boolean =>
    result === 'ok' && records?.length === 0 && from === last[0].from && from < highWatermark
  return last.every(isStuck) ? last.at(-1) : undefined
}
