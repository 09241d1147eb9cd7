import {mkdirSync} from 'node:fs'
import {join} from 'node:path'
import type {Incarnation} from './checks/evidence.ts'
import {Instance} from './instance.ts'
import {fill} from './placeholders.ts'
import {type Brokers, InstanceProxy} from './proxy.ts'
import {excerptOf, lastErrorIn, logSize} from './service-log.ts'
import type {AppSpec} from './spec.ts'
import {ADDRESS_NAMES} from './start-hints.ts'
import type {TrafficObserver} from './traffic-observer.ts'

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
    const brokerPort = await proxy.open(brokers, spec.port)
    if (this.#isOver) return proxy.close()
    const {log, ...named} = own
    const values = {...named, bootstrap: proxy.bootstrap, broker: `127.0.0.1:${brokerPort}`, brokerPort}
    const env = {...spec.env}
    for (const name of ADDRESS_NAMES) env[name] = proxy.bootstrap
    for (const [name, text] of Object.entries(spec.extraEnv)) env[name] = fill(text, values)
    const command = spec.command.map(word => fill(word, values))
    const logStart = logSize(log)
    const running: Running = {process: new Instance({command, cwd: spec.cwd, env, log}), proxy, isStopping: false}
    const incarnation: Incarnation = {instance, beganAtMs: performance.now()}
    lives.push(incarnation)
    this.#running.set(instance, running)
    void running.process.ended.then(how => {
      incarnation.endedAtMs = performance.now()
      proxy.close()
      this.#running.delete(instance)
      if (running.isStopping) return
      incarnation.alone = {how, lastLines: excerptOf(log, logStart)}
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

  /** An excerpt of the first log that is not empty. */
  lastLines(): string[] {
    return [...this.values.values()].map(({log}) => excerptOf(log)).find(lines => lines.length > 0) ?? []
  }

  /** Returns a function that lists the last error that each instance has logged from now on. */
  watchErrors(): () => Array<{instance: number; text: string}> {
    const starts = new Map([...this.values.values()].map(({log}) => [log, logSize(log)]))
    return () =>
      [...this.values.values()].flatMap(({instance, log}) => {
        const text = lastErrorIn(log, starts.get(log) ?? 0)
        return text ? [{instance, text}] : []
      })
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
