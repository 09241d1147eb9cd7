import {writeFileSync} from 'node:fs'
import {delimiter, join} from 'node:path'
import {execa} from 'execa'
import {Kafka, logLevel} from 'kafkajs'
import {timeoutClock} from '../../../../src/base/io/node/timeout-clock.ts'
import {packageRoot} from '../../../../src/base/package-root.ts'
import {takeAny} from '../../../../src/cluster/supervisor/files/ports.ts'
import type {KafkaInstall} from '../../../../src/engines/kafka/find.ts'
import {PORT_TAKEN} from '../../../../src/engines/kafka/log.ts'
import {LOG4J2} from '../../../../src/engines/kafka/logging.ts'
import {SharedJvm} from '../../../../src/engines/kafka/warm-jvm.ts'

export const CLUSTER_ID = 'Y2hyb25pay1maXh0dXJlcw'
const JVM = ['-Xmx768m', '-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-XX:-UsePerfData']
const SETTINGS = {
  'process.roles': 'broker,controller',
  'node.id': 0,
  'controller.listener.names': 'CONTROLLER',
  'broker.heartbeat.interval.ms': 200,
  'group.initial.rebalance.delay.ms': 0,
  'log.cleaner.dedupe.buffer.size': 2_000_000,
  'log.cleaner.backoff.ms': 500,
  'log.retention.ms': -1,
  'log.segment.delete.delay.ms': 0,
  'metadata.max.idle.interval.ms': 0,
  'offsets.topic.num.partitions': 1,
  'offsets.topic.replication.factor': 1,
  'transaction.max.timeout.ms': 86_400_000,
  'transaction.state.log.min.isr': 1,
  'transaction.state.log.num.partitions': 1,
  'transaction.state.log.replication.factor': 1,
}

/** Short timers and few threads. */
const WARM = {
  'broker.session.timeout.ms': 4_000,
  'controlled.shutdown.enable': false,
  'controller.quorum.append.linger.ms': 0,
  'controller.quorum.election.timeout.ms': 10,
  'background.threads': 2,
  'group.coordinator.threads': 1,
  'num.io.threads': 1,
  'num.network.threads': 1,
  'metric.reporters': '',
  'metrics.jmx.exclude': '.*',
  'offsets.load.buffer.size': 65_536,
  'share.coordinator.load.buffer.size': 65_536,
  'transaction.state.log.load.buffer.size': 65_536,
}
const WARM_START_MS = 20_000
/** With one log directory, the broker exits next. */
const OFFLINE = /^ERROR .*\(LogDirFailureChannel\)$/

export interface WarmBroker {
  port: number
  isRunning(): boolean
  /** Its warnings and errors so far. */
  problems: readonly string[]
}

export interface Broker {
  port: number
  /** False if the process exited instead. */
  started: boolean
  client: Kafka
  output(): string
  hasExited(): boolean
  stop(signal?: NodeJS.Signals): Promise<void>
}

/** Runs Apache Kafka and its tools directly, so that nothing but Kafka touches the log directory. */
export class RealKafka {
  readonly #install: KafkaInstall
  readonly #work: string
  #jvm: SharedJvm | undefined

  constructor(install: KafkaInstall, work: string) {
    this.#install = install
    this.#work = work
    writeFileSync(join(work, 'log4j2.xml'), LOG4J2)
  }

  /** kafka-dump-log is not among the jars of a broker. */
  async fetchTools(): Promise<void> {
    const artifact = `-Dartifact=org.apache.kafka:kafka-tools:${this.#install.version}`
    await execa('mvn', ['-q', '-B', 'dependency:copy', artifact, `-DoutputDirectory=${this.#work}`], {cwd: this.#work})
  }

  async format(logDir: string, settings: object = {}, flags: string[] = []): Promise<void> {
    const {properties} = await this.#configure(logDir, settings)
    const done = await this.#tool('kafka.tools.StorageTool', ['format', '-t', CLUSTER_ID, '-c', properties, ...flags])
    if (done.failed) throw new Error(done.all)
  }

  dumpLog(...args: string[]): Promise<{failed: boolean; all: string}> {
    return this.#tool('org.apache.kafka.tools.DumpLogSegments', args)
  }

  async start(logDir: string, settings: object = {}): Promise<Broker> {
    const {properties, address} = await this.#configure(logDir, settings)
    const logging = `-Dlog4j2.configurationFile=${join(this.#work, 'log4j2.xml')}`
    const args = [...JVM, ...this.#archive(), logging, '-cp', join(this.#install.jars, '*'), 'kafka.Kafka', properties]
    const child = execa(this.#install.java, args, {all: true, buffer: false, reject: false, timeout: 240_000})
    let output = ''
    const started = await new Promise<boolean>((resolve, reject) => {
      child.all.on('data', chunk => {
        output += chunk
        if (output.includes('Kafka Server started')) resolve(true)
      })
      void child.then(({timedOut}) =>
        timedOut ? reject(new Error(`Kafka hangs: ${output.slice(-3_000)}`)) : resolve(false),
      )
    })
    if (!started && PORT_TAKEN.test(output)) throw new Error('Address already in use')
    return {
      started,
      port: Number(address.split(':')[1]),
      client: new Kafka({brokers: [address], logLevel: logLevel.NOTHING, connectionTimeout: 20_000}),
      output: () => output,
      hasExited: () => child.exitCode !== null,
      async stop(signal = 'SIGTERM') {
        // execa's own kill() follows up with SIGKILL, which would interrupt a slow clean shutdown.
        if (child.pid && child.exitCode === null && child.signalCode === null) process.kill(child.pid, signal)
        await child
      },
    }
  }

  /** Starts the broker in a JVM that stays for the next call, and stops it after `use`. */
  async withWarmBroker<T>(logDir: string, use: (broker: WarmBroker) => Promise<T>): Promise<T> {
    const broker = await this.startWarm(logDir)
    try {
      return await use(broker)
    } finally {
      await broker.stop()
    }
  }

  async startWarm(
    logDir: string,
    settings = {},
    withinMs = WARM_START_MS,
  ): Promise<WarmBroker & {stop(): Promise<void>}> {
    const home = join(packageRoot(), 'java')
    const classPath = [join(this.#install.jars, '*'), join(home, 'warm-nodes.jar')].join(delimiter)
    const logging = [`-Dlog4j2.configurationFile=${join(home, 'log4j2.xml')}`, '-Dlog4j2.enableDirectEncoders=false']
    const args = [...JVM, ...this.#archive(), ...logging, '-cp', classPath, 'WarmNodes']
    this.#jvm ??= new SharedJvm({command: this.#install.java, args, env: process.env})
    const {text, address} = await this.#configure(logDir, {...WARM, ...settings})
    const lines: string[] = []
    const events = new Set<string>()
    const stop = await this.#jvm.start(text, ({event, text}) => {
      events.add(event)
      if (event === 'log' && /^(ERROR|WARN|\S+Exception|Caused by)/.test(text)) lines.push(text)
    })
    if (!stop) throw new Error('The JVM does not start.')
    const hasEnded = (): boolean => ['exit', 'lost', 'misconfigured'].some(event => events.has(event))
    await timeoutClock.until(() => events.has('started') || hasEnded(), {withinMs, everyMs: 10})
    if (lines.some(line => PORT_TAKEN.test(line))) {
      await stop()
      throw new Error('Address already in use')
    }
    const isRunning = (): boolean => events.has('started') && !hasEnded() && !lines.some(line => OFFLINE.test(line))
    return {port: Number(address.split(':')[1]), isRunning, problems: lines, stop}
  }

  async close(): Promise<void> {
    await this.#jvm?.close()
  }

  #archive(): string[] {
    return this.#install.hasArchive ? [`-XX:SharedArchiveFile=${this.#install.archive}`] : []
  }

  #tool(main: string, args: string[]): Promise<{failed: boolean; all: string}> {
    const classPath = [this.#install.jars, this.#work].map(dir => join(dir, '*')).join(delimiter)
    return execa(this.#install.java, [...JVM, '-cp', classPath, main, ...args], {all: true, reject: false})
  }

  async #configure(logDir: string, settings: object): Promise<{properties: string; text: string; address: string}> {
    // Claimed, so that no other test picks them while the JVM starts.
    const [address, controller] = (await takeAny(2)).map(port => `127.0.0.1:${port}`)
    const all = {
      ...SETTINGS,
      'log.dirs': logDir,
      listeners: `PLAINTEXT://${address},CONTROLLER://${controller}`,
      'controller.quorum.voters': `0@${controller}`,
      ...settings,
    }
    const properties = join(this.#work, 'server.properties')
    const text = Object.entries(all)
      .map(([key, value]) => `${key}=${value}\n`)
      .join('')
    writeFileSync(properties, text)
    return {properties, text, address}
  }
}
