// NATS servers without a cluster of chronik: one of three, or a standalone one.
import {cpSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {setTimeout as delay} from 'node:timers/promises'
import {type JetStreamManager, jetstreamManager} from '@nats-io/jetstream'
import {connect} from '@nats-io/transport-node'
import {execa} from 'execa'
import {vi} from 'vitest'
import {freePorts} from '../../../src/cluster/supervisor/files/ports.ts'
import type {EngineNode, RecoveredLog} from '../../../src/engines/api.ts'
import {readAlone} from '../../../src/engines/nats/alone.ts'
import {clusterName} from '../../../src/engines/nats/names.ts'
import {streamsOf} from '../../../src/engines/nats/state.ts'
import type {Directories} from '../../helpers/damage-cases.ts'

const [HOST, CLUSTER_ID] = ['127.0.0.1', 'damage']
const PATIENTLY = {timeout: 60_000, interval: 200}

interface Server {
  ports: number[]
  output(): string
  exited: Promise<unknown>
  stop(signal: NodeJS.Signals): Promise<unknown>
}

export class RealNats {
  readonly #program: string
  readonly #work: string
  readonly #size: number

  constructor(program: string, work: string, size: 1 | 3) {
    this.#program = program
    this.#work = work
    this.#size = size
  }

  /** Three runs. The first two leave snapshots and indexes, and the last one is killed. */
  async write(): Promise<Directories> {
    const dirs = Array.from({length: this.#size}, (_, i) => join(this.#work, `n${i + 1}`))
    const older = join(this.#work, 'older')
    for (const round of [1, 2, 3]) {
      const ports = await freePorts(3 * this.#size)
      const servers = dirs.map((dir, i) => this.#start(dir, i, ports))
      try {
        await fill(ports[0], round, this.#size)
        await vi.waitFor(() => untilEqual(servers), PATIENTLY)
      } finally {
        await Promise.all(servers.map(server => server.stop(round < 3 ? 'SIGTERM' : 'SIGKILL')))
      }
      if (round === 1) cpSync(dirs[0], older, {recursive: true})
    }
    return {intact: dirs[0], older}
  }

  /** Starts the first server alone. `logs` is absent if it exits or does not finish its recovery. */
  async recover(dir: string): Promise<{logs?: readonly RecoveredLog[]; output: string}> {
    const server = this.#start(dir, 0, await freePorts(3 * this.#size))
    const stopped = new AbortController()
    const signal = AbortSignal.any([stopped.signal, AbortSignal.timeout(30_000)])
    void server.exited.then(() => stopped.abort())
    const [client, peer, http] = server.ports.map(port => ({host: HOST, port}))
    const node = {dir, clusterId: CLUSTER_ID, listen: {client, peer, http}} as EngineNode<'http'>
    try {
      const logs = await (this.#size > 1 ? untilRead(node, server, signal) : readServed(server))
      return {logs, output: server.output()}
    } catch {
      return {output: server.output()}
    } finally {
      await server.stop('SIGKILL')
    }
  }

  /** Runs a standalone server for as long as `use` takes. */
  async serve<T>(dir: string, signal: NodeJS.Signals, use: (manager: JetStreamManager) => Promise<T>): Promise<T> {
    const server = this.#start(dir, 0, await freePorts(3))
    try {
      const connection = await vi.waitFor(() => connect({servers: `${HOST}:${server.ports[0]}`}), PATIENTLY)
      return await use(await jetstreamManager(connection)).finally(() => connection.close())
    } finally {
      await server.stop(signal)
    }
  }

  #start(dir: string, index: number, all: number[]): Server {
    const ports = all.slice(3 * index, 3 * index + 3)
    const routes = all.filter((_, i) => i % 3 === 1).map(port => `"nats://${HOST}:${port}"`)
    const cluster = `cluster {name: "${clusterName(CLUSTER_ID)}", listen: "${HOST}:${ports[1]}", routes: [${routes}]}`
    const config = join(this.#work, `n${index + 1}.conf`)
    const lines = [`server_name: n${index + 1}`, `server_tags: [n${index + 1}]`, `jetstream {store_dir: "${dir}"}`]
    lines.push(`listen: "${HOST}:${ports[0]}"`, `http: "${HOST}:${ports[2]}"`, this.#size > 1 ? cluster : '')
    writeFileSync(config, lines.join('\n'))
    const exited = execa(this.#program, ['--config', config, '--debug'], {reject: false, buffer: false})
    let output = ''
    exited.stderr.on('data', chunk => {
      output += chunk
    })
    return {
      ports,
      exited,
      output: () => output,
      stop(signal) {
        exited.kill(signal)
        return exited
      },
    }
  }
}

/** `orders` is on every server and has a consumer. `local` is on the first. Their limit makes the blocks small. */
async function fill(port: number, round: number, replicas: number): Promise<void> {
  const connection = await vi.waitFor(() => connect({servers: `${HOST}:${port}`}), PATIENTLY)
  try {
    const manager = await jetstreamManager(connection, {checkAPI: false, timeout: 2_000})
    const client = manager.jetstream()
    const streams = {orders: {num_replicas: replicas}, local: {placement: {cluster: '', tags: ['n1']}}}
    for (const [name, config] of Object.entries(streams)) {
      const add = () => manager.streams.add({name, subjects: [`${name}.*`], max_bytes: 120_000, ...config})
      if (round === 1) await vi.waitFor(add, PATIENTLY)
      for (let i = 0; i < 30; i++) {
        const id = `${round}.${i}`
        await vi.waitFor(() => client.publish(`${name}.${i % 4}`, `${id} `.repeat(i * 11), {msgID: id}), PATIENTLY)
      }
      await manager.streams.deleteMessage(name, round * 30 - 8, round === 2)
    }
    const add = () => manager.consumers.add('orders', {durable_name: 'billing', ack_policy: 'explicit'})
    await vi.waitFor(add, PATIENTLY)
    const consumer = await client.consumers.get('orders', 'billing')
    for (let i = 0; i < 8; i++) await (await consumer.next({expires: 5_000}))?.ackAck()
    await vi.waitFor(() => manager.streams.update('local', {description: `round ${round}`}), PATIENTLY)
  } finally {
    await connection.close()
  }
}

async function untilEqual(servers: readonly Server[]): Promise<void> {
  const states = new Set<string>()
  for (const {ports} of servers) {
    const streams = await streamsOf({host: HOST, port: ports[2]}, AbortSignal.timeout(5_000), '&consumers=true')
    const orders = streams.find(({name}) => name === 'orders')
    states.add(`${orders?.state.messages} ${orders?.consumer_detail?.[0].ack_floor.stream_seq}`)
  }
  if (states.size > 1) throw new Error(`The replicas differ: ${[...states]}`)
}

/** A read fails while groups are still being opened. */
async function untilRead(
  node: EngineNode<'http'>,
  {output}: Server,
  signal: AbortSignal,
): Promise<readonly RecoveredLog[]> {
  for (; ; await delay(20, undefined, {signal}))
    try {
      return await readAlone(node, {signal, output})
    } catch {}
}

/** What a client reads from a standalone server. */
async function readServed(server: Server): Promise<RecoveredLog[]> {
  await vi.waitUntil(() => /Server is ready|\[FTL\]|^panic/m.test(server.output()), {timeout: 30_000})
  const connection = await connect({servers: `${HOST}:${server.ports[0]}`, reconnect: false})
  try {
    const manager = await jetstreamManager(connection)
    const logs: RecoveredLog[] = []
    for await (const {config, state} of manager.streams.list()) {
      const offsets = Array.from({length: Math.min(state.last_seq, 1_000)}, (_, i) => i + 1)
      const read = (seq: number) => manager.streams.getMessage(config.name, {seq}).catch(() => null)
      const messages = (await Promise.all(offsets.map(read))).filter(message => message !== null)
      logs.push({name: config.name, records: messages.map(one => ({offset: one.seq, value: one.string()}))})
      for await (const {name, ack_floor} of manager.consumers.list(config.name))
        logs.push({name, counters: {'acknowledgement floor': ack_floor.stream_seq}})
    }
    return logs
  } finally {
    await connection.close()
  }
}
