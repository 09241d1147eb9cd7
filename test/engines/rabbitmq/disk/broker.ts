import {copyFileSync, mkdirSync, writeFileSync} from 'node:fs'
import {createConnection} from 'node:net'
import {join} from 'node:path'
import {type ChannelModel, connect} from 'amqplib'
import {execa, type Subprocess} from 'execa'
import {timeoutClock} from '../../../../src/base/io/node/timeout-clock.ts'
import {packageRoot} from '../../../../src/base/package-root.ts'
import {freePorts} from '../../../../src/cluster/supervisor/files/ports.ts'
import {AGENT, AGENT_SOURCE} from '../../../../src/engines/rabbitmq/agent.ts'
import {environment, vmArguments} from '../../../../src/engines/rabbitmq/config.ts'
import {compile, findServer, type Server} from '../../../../src/engines/rabbitmq/program.ts'

export const NODE = 'n1@localhost'
const START_MS = 20_000
const STOP_MS = 5_000
/** Either ends a VM that `rabbit:boot` has started. */
const HAS_GIVEN_UP = /Application (rabbit|ra) exited/
const RESTARTS = 'restarts'
/**
 * Small files, so that a short workload leaves segments, checkpoints and snapshots. Translating a configuration file
 * would take half of each start.
 */
const SETTINGS = [
  ...['-ra', 'wal_max_entries', 200, 'segment_max_entries', 64],
  ...['-rabbit', 'khepri_leader_wait_retry_timeout', 5_000],
  ...['-eval', 'persistent_term:put(quorum_queue_checkpoint_config,{0,64,100}).'],
]

export interface Broker {
  /** False if it has failed instead, or hangs. */
  started: boolean
  /** False also if it has given up since its start. */
  isRunning(): boolean
  connect(): Promise<ChannelModel>
  output(): string
  stop(): Promise<void>
}

/** Runs a single RabbitMQ node directly, so that nothing else touches its directory. */
export class RealRabbitMq {
  /** RabbitMQ's base directory, usually named `mnesia`. */
  readonly dir: string
  readonly #server: Server
  readonly #configDir: string
  #warm: Vm | undefined

  constructor(binary: string, work: string) {
    this.dir = join(work, 'live')
    this.#server = findServer({binary})
    this.#configDir = join(work, 'config')
    mkdirSync(this.#configDir, {recursive: true})
    const files = {enabled_plugins: '[].', [`${AGENT}.erl`]: AGENT_SOURCE}
    for (const [name, text] of Object.entries(files)) writeFileSync(join(this.#configDir, name), text)
    copyFileSync(
      join(packageRoot(), `test/engines/rabbitmq/disk/${RESTARTS}.erl`),
      join(this.#configDir, `${RESTARTS}.erl`),
    )
  }

  /** In a process of its own. */
  async start(): Promise<Broker & {vm: Vm}> {
    await this.close()
    const vm = await this.#launch(AGENT)
    await vm.until(/Server startup complete|BOOT FAILED/, START_MS)
    return {...vm.broker(), vm, stop: () => vm.end('SIGKILL')}
  }

  /** In the VM of the previous call, if that has stopped cleanly. This takes a fraction of the time. */
  async startWarm(): Promise<Broker> {
    const vm = this.#warm ?? (await this.#launch(RESTARTS))
    this.#warm = vm
    if (!(await vm.until(/restarts: stopped/, START_MS))) throw new Error(vm.output)
    vm.output = ''
    const socket = createConnection(vm.ports.agent, '127.0.0.1').on('error', () => {})
    await vm.until(/restarts: result/, START_MS)
    const stop = async (): Promise<void> => {
      socket.destroy()
      if (!(await vm.until(/restarts: stopped/, STOP_MS))) await this.close()
    }
    return {...vm.broker(), stop}
  }

  async close(): Promise<void> {
    await this.#warm?.end('SIGKILL')
    this.#warm = undefined
  }

  async #launch(bootModule: string): Promise<Vm> {
    const configDir = this.#configDir
    for (const name of new Set([AGENT, bootModule])) await compile(this.#server, configDir, name)
    const [client, peer, agent] = (await freePorts(3)).map(port => ({port}))
    const configFile = join(configDir, 'rabbitmq.conf')
    const members = [{number: 1, advertise: {peer}}]
    const node = {id: NODE, dir: this.dir, configDir, configFile, listen: {peer, agent}, members} as never
    const env = {
      ...environment(node, this.#server.erlangDir),
      RABBITMQ_BOOT_MODULE: bootModule,
      // Each start applies these again, and would otherwise listen on the default port of every interface.
      RABBITMQ_NODE_IP_ADDRESS: '127.0.0.1',
      RABBITMQ_NODE_PORT: `${client.port}`,
    }
    const child = execa(this.#server.script, [...vmArguments(node), ...SETTINGS].map(String), {
      env: env as Record<string, string>,
      cwd: configDir,
      all: true,
      buffer: false,
      reject: false,
    })
    return new Vm(child, {client: client.port, agent: agent.port})
  }
}

type Child = Pick<Subprocess<{all: true}>, 'all' | 'pid' | 'exitCode' | 'signalCode'> & Promise<unknown>

class Vm {
  output = ''
  readonly ports: {client: number; agent: number}
  readonly #child: Child

  constructor(child: Child, ports: Vm['ports']) {
    this.#child = child
    this.ports = ports
    child.all.on('data', chunk => {
      this.output += chunk
    })
  }

  get hasExited(): boolean {
    return this.#child.exitCode !== null || this.#child.signalCode !== null
  }

  /** False if it exits, or does not print this in time. */
  async until(printed: RegExp, withinMs: number): Promise<boolean> {
    await timeoutClock.until(() => this.hasExited || printed.test(this.output), {withinMs, everyMs: 20})
    return !this.hasExited && printed.test(this.output)
  }

  broker(): Omit<Broker, 'stop'> {
    const [, address = `127.0.0.1:${this.ports.client}`] = /started TCP listener on (\S+)/.exec(this.output) ?? []
    if (this.output.includes('eaddrinuse') || address !== `127.0.0.1:${this.ports.client}`) {
      this.signal('SIGKILL')
      throw new Error(`RabbitMQ does not listen on its own port: ${this.output.slice(-2_000)}`)
    }
    const isRunning = (): boolean =>
      !this.hasExited && this.output.includes('Server startup complete') && !HAS_GIVEN_UP.test(this.output)
    return {
      started: isRunning(),
      isRunning,
      output: () => this.output,
      connect: async () => {
        const connection = await connect({hostname: '127.0.0.1', port: this.ports.client}, {noDelay: true})
        // The pending call fails too.
        return connection.on('error', () => {})
      },
    }
  }

  signal(name: NodeJS.Signals): void {
    if (this.#child.pid && !this.hasExited) process.kill(this.#child.pid, name)
  }

  async end(signal: NodeJS.Signals): Promise<void> {
    this.signal(signal)
    await this.#child
  }
}
