import {closeSync, fstatSync, mkdirSync, openSync, readSync} from 'node:fs'
import {join} from 'node:path'
import {oneLine} from '../base/one-line.ts'
import {given} from '../io/node/given-time.ts'
import type {Incarnation} from '../judge/app/evidence.ts'
import {Instance} from './instance.ts'
import {fill} from './placeholders.ts'
import {type Brokers, InstanceProxy} from './proxy.ts'
import type {AppSpec} from './spec.ts'
import type {TrafficObserver} from './traffic-observer.ts'

/** The variables in which services commonly look for their brokers. */
export const ADDRESS_NAMES = [
  'KAFKA_BROKERS',
  'BOOTSTRAP_SERVERS',
  'KAFKA_BOOTSTRAP_SERVERS',
  'SPRING_KAFKA_BOOTSTRAP_SERVERS',
] as const
const LAST_LINES = 3
const TAIL_BYTES = 64 << 10
/** The parts of a stack trace around its message. */
const AROUND_A_MESSAGE = /^\s+at |^\s*\.\.\. \d+ more$|^[\s^~]*$|^Node\.js v/

/** The placeholders of an instance. They stay the same when it is restarted. */
export type InstanceValues = {instance: number; port: number; dir: string; log: string}

export interface ServiceOptions {
  spec: AppSpec
  runDir: string
  /** Tells the logs and state directories of different sessions apart. */
  prefix: string
  brokers: Brokers
  observer: TrafficObserver
  lives: Incarnation[]
  freePort(): Promise<number>
  /** An instance has exited by itself. */
  onExit(instance: number): void
}

interface Running {
  process: Instance
  proxy: InstanceProxy
  /** chronik is stopping it. */
  isStopping: boolean
}

/** The instances of the service under test, each behind its own proxy. */
export class Service {
  readonly #o: ServiceOptions
  readonly #running = new Map<number, Running>()
  /** Of every instance that was ever started. */
  readonly values = new Map<number, InstanceValues>()
  #isOver = false

  constructor(options: ServiceOptions) {
    this.#o = options
  }

  /** The numbers of the running instances. */
  get instances(): number[] {
    return [...this.#running.keys()].sort((a, b) => a - b)
  }

  get proxies(): InstanceProxy[] {
    return [...this.#running.values()].map(r => r.proxy)
  }

  of(instance: number): Readonly<Running> | undefined {
    return this.#running.get(instance)
  }

  async start(instance: number): Promise<void> {
    const {spec, brokers, lives, observer, onExit} = this.#o
    if (this.#running.has(instance)) return
    const own = this.values.get(instance) ?? (await this.#allocate(instance))
    const proxy = new InstanceProxy(observer.of(instance))
    await proxy.open(brokers, spec.port)
    if (this.#isOver) return proxy.close()
    const {log, ...named} = own
    const values = {...named, bootstrap: proxy.bootstrap}
    const env = {...spec.env}
    for (const name of ADDRESS_NAMES) env[name] = proxy.bootstrap
    for (const [name, text] of Object.entries(spec.extraEnv)) env[name] = fill(text, values)
    const command = spec.command.map(word => fill(word, values))
    const running: Running = {process: new Instance({command, cwd: spec.cwd, env, log}), proxy, isStopping: false}
    const incarnation: Incarnation = {instance, beganAtMs: given.now()}
    lives.push(incarnation)
    this.#running.set(instance, running)
    void running.process.ended.then(how => {
      incarnation.endedAtMs = given.now()
      proxy.close()
      this.#running.delete(instance)
      if (running.isStopping) return
      incarnation.alone = {how, lastLines: lastLinesOf(log)}
      onExit(instance)
    })
  }

  async kill(instance: number): Promise<void> {
    const running = this.#running.get(instance)
    if (!running) return
    running.isStopping = true
    await running.process.kill()
  }

  /** Stops every instance as a service manager would. */
  async end(): Promise<void> {
    this.#isOver = true
    await Promise.all(
      [...this.#running.values()].map(running => {
        running.isStopping = true
        return running.process.stop()
      }),
    )
  }

  /** The end of the first log that is not empty. */
  lastLines(): string[] {
    return [...this.values.values()].map(({log}) => lastLinesOf(log)).find(lines => lines.length > 0) ?? []
  }

  async #allocate(instance: number): Promise<InstanceValues> {
    const {runDir, prefix, freePort} = this.#o
    const name = `${prefix}instance-${instance}`
    const [logs, dir] = [join(runDir, 'service'), join(runDir, 'service-state', name)]
    for (const folder of [logs, dir]) mkdirSync(folder, {recursive: true, mode: 0o700})
    let port = await freePort()
    while ([...this.values.values()].some(other => other.port === port)) port = await freePort()
    const values = {instance, port, dir, log: join(logs, `${name}.log`)}
    this.values.set(instance, values)
    return values
  }
}

function lastLinesOf(log: string): string[] {
  try {
    const fd = openSync(log, 'r')
    const tail = Buffer.alloc(TAIL_BYTES)
    const length = readSync(fd, tail, 0, TAIL_BYTES, Math.max(0, fstatSync(fd).size - TAIL_BYTES))
    closeSync(fd)
    const lines = tail
      .toString('utf8', 0, length)
      .split('\n')
      .filter(line => !AROUND_A_MESSAGE.test(line))
    return lines.slice(-LAST_LINES).map(line => oneLine(line).slice(0, 200))
  } catch {
    return []
  }
}
