import {join} from 'node:path'
import type {Lacks} from '../../base/contracts/capabilities.ts'
import {hasCaughtUp} from '../../base/contracts/catch-up.ts'
import type {EngineContract} from '../../base/contracts/engine.ts'
import {udpNotice} from '../../base/contracts/faults.ts'
import {NO_COMMIT_INDEX} from '../../base/contracts/reported-indexes.ts'
import type {ClusterSnapshot, NodeView} from '../../base/contracts/supervisor-protocol.ts'
import {ChronikError, EXIT, messageOf} from '../../base/errors.ts'
import {clientPorts} from '../../base/io/node/client-ports.ts'
import {timeoutClock} from '../../base/io/node/timeout-clock.ts'
import {count} from '../../base/plural.ts'
import {formatDuration} from '../../base/units.ts'
import {hardStateWords} from '../../checks/words.ts'
import {accessTo} from '../../cluster/supervisor/access.ts'
import type {SupervisorClient} from '../../cluster/supervisor/client.ts'
import {unsyncedDirOf} from '../../cluster/supervisor/files/spec.ts'
import {quotedOutput} from '../../cluster/supervisor/processes/started.ts'
import {filesBelow} from '../../disk/power-loss/undo/files-below.ts'
import {hasJournal, readHeader} from '../../disk/power-loss/undo/journal.ts'
import {whyDataIsOutside} from '../../disk/power-loss/undo/outside-data.ts'
import {mistakeIn} from '../../engines/defined/mistakes.ts'
import {DATA} from '../../engines/defined/node.ts'
import {clusterReader} from '../../engines/find-reader.ts'
import {contractOf} from '../../engines/index.ts'
import {describeStorm, LONGER_TIMEOUTS, type Storm, TermRises} from '../../lab/elections/storm.ts'
import {engineClientsOf} from '../../lab/engine-clients.ts'
import {damageableFiles} from '../../lab/evidence/node-files.ts'
import {MalformedResponses} from '../../lab/malformed-responses.ts'
import {type CheckedClient, LogClientSource} from '../../workloads/clients/checked-client.ts'
import {kafkaLogClient} from '../../workloads/clients/kafka-log-client.ts'
import {failedNodeReads} from './node-reads.ts'
import {StateTrace} from './state-trace.ts'

const LOG = {topic: 'engine-check', partition: 0}
const ALL = {role: 'all'} as const
const INDEXES = ['commit', 'applied', 'lastIndex'] as const
const RETRY_MS = 100
/**
 * With the first delay in each direction, a new leader needs longer than one poll of `state` to commit its first entry,
 * so a wrong `term` or `commit` shows. A program with a shorter lease or election timeout gets the next one.
 */
const FAILOVER_DELAYS_MS = [60, 30, 15]
/** A program that cannot bear the first delay has short timeouts, so each further one gets only this long. */
const SHORTER_DELAY_WITHIN_MS = 3_000
/** A probe gives up after an election storm of this length, by the wall clock, which the program's timeouts follow. */
const STORM_MS_MAX = 15_000
const NO_LEADER = 'no node reports that it leads'
const USE_NODE_DIR =
  'Pass `node.dir` to the program. If it stores data in its working directory, add `cwd: node => node.dir`.'

interface WrittenRecord {
  client: CheckedClient
  offset: number
  value: string
}

interface Limits {
  withinMs: number
  /** The length of an election storm after which to give up. */
  stormMs: number
}

/** A call has failed until its limit, although no node has exited and the client has kept its contract. */
class OutOfTime extends Error {}

/** Each probe returns what it observed, or throws the reason why the part does not work. */
export class EngineProbes {
  readonly #supervisor: SupervisorClient
  readonly #cluster: ClusterSnapshot
  readonly #contract: EngineContract
  readonly #malformed = new MalformedResponses()
  readonly #trace = new StateTrace()
  readonly #rises = new TermRises()
  #source: LogClientSource | undefined
  #hasStaleReads = false
  #written: WrittenRecord | undefined

  constructor(supervisor: SupervisorClient, cluster: ClusterSnapshot) {
    this.#supervisor = supervisor
    this.#cluster = cluster
    this.#contract = contractOf(cluster)
  }

  async open(): Promise<void> {
    const {nodes} = await this.#supervisor.subscribe({
      group: change => {
        this.#trace.add(change)
        if (change.group === this.#cluster.group) this.#rises.observe(change.term, performance.now())
      },
    })
    for (const {id, live} of nodes)
      for (const group of live?.groups ?? [])
        this.#trace.add({
          ...group,
          node: id,
          incarnation: live?.incarnation ?? '',
          sequence: 0,
          monotonicMs: 0,
          wallMs: Date.now(),
        })
  }

  async lackedApis(): Promise<Lacks> {
    const ports = clientPorts(accessTo(this.#cluster))
    return (await this.#malformed.tryApiVersions(ports, this.#cluster.nodes[0].kafka))?.unsupported ?? {}
  }

  async appendAndRead(): Promise<string> {
    const {nodes} = this.#cluster
    const {log: own, sets, workloads} = await engineClientsOf(this.#cluster)
    const access = accessTo(this.#cluster, {malformed: this.#malformed.add})
    const brokers = nodes.map(n => ({id: n.id, ...n.kafka}))
    this.#source = new LogClientSource(own ?? kafkaLogClient(access), () => brokers)
    const client = this.#source.open()
    await this.#retry('create', () => client.create(LOG.topic, {partitions: 1, replicas: Math.min(3, nodes.length)}, 0))
    this.#hasStaleReads = workloads.kv !== undefined && (sets?.of(LOG).visibleWithinMs ?? 0) > 0
    await this.#append(client)
    await this.#readBack()
    const kv = this.#cluster.engineFile && workloads.kv
    const warning = kv && (await failedNodeReads(kv, brokers, this.#contract.rules.leaderWithinMs))
    const storm = this.#rises.storm(0, performance.now())
    const stormWarning = storm && `Warning: ${stormWords(storm)}`
    const findings = [...this.#malformed.findings, warning, stormWarning].filter(Boolean).join(' ')
    return `create, ${this.#contract.lacks?.offsets ? 'write' : 'append'} and read over ${own ? "the engine's client" : "Kafka's protocol"}${findings && `. ${findings}`}`
  }

  async proxies(): Promise<string> {
    const all = await this.#supervisor.links()
    const links = all.filter(link => link.from !== 'clients' || !this.#contract.cannot['client-links'])
    const bad = links.find(link => link.bypassed || link.seen !== 'passes')
    const udp = udpNotice(links)
    if (!bad) return `${count(links.length, 'link')} can be cut or slowed${udp ? `; ${udp}` : ''}`
    const from = bad.from === 'clients' ? bad.from : `n${bad.from}`
    throw new Error(`${from} to n${bad.to}: ${bad.bypass ?? bad.seen}`)
  }

  /** Judges what was reported during the earlier probes, then waits until all nodes agree. */
  async state(): Promise<string> {
    const {nodes, quorum, engineFile} = this.#cluster
    const {leaderWithinMs} = this.#contract.rules
    const about = {nodes: nodes.map(n => n.id), quorum, replicas: nodes.length, leaderWithinMs, losesUnsynced: false}
    const violation = this.#trace.violation({...about, engine: this.#contract})
    if (violation && engineFile)
      throw mistakeIn(engineFile.path, 'state', `state() is wrong, unless the broker is. It reported that ${violation}`)
    if (violation) throw new Error(violation)
    let seen = ''
    let committed: number | undefined
    await this.#retry('state', async () => {
      const {nodes, leader, leaderTerm} = await this.#supervisor.snapshot()
      seen = `n${leader} is the leader of term ${leaderTerm}; the reported states were consistent`
      const unread = nodes.find(n => n.stateError)
      if (unread) return `n${unread.id}: ${unread.stateError}`
      const leaders = nodes.filter(n => n.role === 'leader')
      if (leaders.length !== 1) return `${leaders.length} nodes report that they lead`
      committed ??= leaders[0].commit ?? 0
      return nodes.map(n => this.#lagOf(n, leaderTerm, committed ?? 0)).find(lag => lag !== undefined)
    })
    return seen
  }

  /** Suites wait for the same condition after every restart. Only `state` reports all of its fields. */
  #lagOf(node: NodeView, leaderTerm: number, committed: number): string | undefined {
    const {id, term, live} = node
    if (!this.#cluster.engineFile) return undefined
    const state = live?.groups.find(g => g.group === this.#cluster.group)
    const leader = state?.leader
    if (state && term === leaderTerm && leader !== 0 && hasCaughtUp(state, committed)) return undefined
    const indexes = INDEXES.flatMap(name => (node[name] === undefined ? [] : `${name} ${node[name]}`))
    const reported = [`term ${term}`, `leader ${leader || null}`, ...indexes].join(', ')
    return `n${id} reports ${reported}, but the leader has term ${leaderTerm}${committed ? ` and commit ${committed}` : ''}`
  }

  async indexes(): Promise<string> {
    const {nodes} = await this.#supervisor.snapshot()
    const reported = INDEXES.filter(name => nodes.some(node => node[name] !== undefined))
    if (!reported.includes('commit')) throw new ChronikError('CHRONIK_NOT_APPLICABLE', EXIT.labState, NO_COMMIT_INDEX)
    return `the state has a commit index, ${reported.includes('lastIndex') ? 'and a' : 'but no'} last index`
  }

  async partitions(): Promise<string> {
    let seen = ''
    await this.#retry('partitions', async () => {
      const readings = await this.#supervisor.ask(this.#cluster.nodes.map(n => n.id))
      const led = readings.flatMap(r => r.live?.partitions ?? []).find(p => p.topic === LOG.topic && p.leader > 0)
      seen = `n${led?.leader} leads ${LOG.topic}/0`
      return led ? undefined : `no node reports a leader of ${LOG.topic}/0`
    })
    return seen
  }

  async pause(): Promise<string> {
    const who = {nodes: [this.#cluster.nodes.length]}
    await this.#supervisor.act({do: 'pause', who})
    await this.#supervisor.act({do: 'resume', who})
    return `n${who.nodes[0]} was paused and resumed`
  }

  async failover(): Promise<string> {
    const showsLeader = !this.#contract.lacks?.['raft-state']
    const isDelayed = showsLeader && !this.#contract.cannot.links
    // The delay may depose the leader, so it is chosen first.
    const who = showsLeader ? {nodes: [await this.#leader()]} : ({role: 'leader'} as const)
    try {
      if (isDelayed) await this.#delayLinks(FAILOVER_DELAYS_MS[0])
      const {did} = await this.#supervisor.act({do: 'kill', who, timeoutMs: 0})
      const delay = isDelayed ? delayWords(await this.#electWithDelay()) : ''
      const elected = showsLeader ? `, n${await this.#leader()} was elected` : ''
      await this.#readBack()
      return `n${did[0].node} was killed${elected}, and the record was read back${delay}`
    } finally {
      await this.#supervisor.act({do: 'heal', start: true})
    }
  }

  /** Returns the longest delay with which a new leader has acknowledged a write, if any, and removes the delay. */
  async #electWithDelay(): Promise<number | undefined> {
    const [longestMs, ...shorterMs] = FAILOVER_DELAYS_MS
    try {
      if (await this.#electsWithin(this.#contract.rules.leaderWithinMs)) return longestMs
      for (const delayMs of shorterMs) {
        await this.#delayLinks(delayMs)
        if (await this.#electsWithin(SHORTER_DELAY_WITHIN_MS)) return delayMs
      }
      return undefined
    } finally {
      await this.#supervisor.act({do: 'heal'})
    }
  }

  /** It replaces an earlier delay. */
  async #delayLinks(latencyMs: number): Promise<void> {
    await this.#supervisor.act({do: 'link', who: ALL, shape: {latencyMs}})
  }

  async #electsWithin(withinMs: number): Promise<boolean> {
    const attempt = async (): Promise<string | undefined> => {
      if (!(await this.#supervisor.snapshot()).leader) return NO_LEADER
      const sent = await this.#record().client.append(LOG, `delayed-${Date.now()}`)
      return sent.result === 'ok' ? undefined : sent.error
    }
    try {
      await this.#retry('election', attempt, {withinMs, stormMs: 0})
      return true
    } catch (error) {
      if (error instanceof OutOfTime) return false
      throw error
    }
  }

  async restartWithoutQuorum(): Promise<string> {
    await this.#supervisor.act({do: 'kill', who: ALL})
    try {
      await this.#supervisor.act({do: 'start', who: {nodes: [1]}, timeoutMs: 0})
    } catch (error) {
      throw new Error(
        `n1 must start while the others are down, so \`ready\` must not wait for a quorum. ${messageOf(error)}`,
      )
    } finally {
      await this.#supervisor.act({do: 'start'})
    }
    await this.#readBack()
    return 'n1 started while the others were down; the record was read back after they had returned'
  }

  async restart(): Promise<string> {
    await this.#supervisor.act({do: 'kill', who: ALL})
    const beganMs = performance.now()
    await this.#supervisor.act({do: 'start'})
    await this.#readBack()
    return `all nodes were killed; the record was read back after ${formatDuration(performance.now() - beganMs)}`
  }

  /** A power loss, a crash state, a wipe and damage change only the node's directory, and would miss other data. */
  dataDirectory(): string {
    const {dir, engineFile, nodes} = this.#cluster
    for (const {id, dataDir} of nodes) {
      const side = unsyncedDirOf(dir, id)
      const why = hasJournal(side) ? whyDataIsOutside(dataDir, side) : undefined
      if (why !== undefined) throw new Error(`n${id} stores data outside its directory: ${why}. ${USE_NODE_DIR}`)
    }
    const files = nodes.flatMap(({dataDir}) => filesBelow(engineFile ? join(dataDir, DATA) : dataDir))
    if (files.length === 0)
      throw new Error(`the record has survived a restart, but no node has a file in its directory. ${USE_NODE_DIR}`)
    return `${count(files.length, 'file')} in the nodes' directories`
  }

  async powerLoss(): Promise<string> {
    const {length: last} = this.#cluster.nodes
    await this.#supervisor.act({do: 'heal', start: true})
    await this.#supervisor.act({do: 'kill', who: {nodes: [last]}, powerLoss: true, timeoutMs: 0})
    const side = `${this.#cluster.nodes[0].dataDir}.unsynced`
    if (!hasJournal(side)) return `n${last} lost power; the broker tracks its unsynced writes itself`
    return `n${last} lost power; chronik sees the broker's writes and fsyncs by ${readHeader(side).mechanism === 'ptrace' ? 'ptrace' : 'LD_PRELOAD'}`
  }

  async disk(): Promise<string> {
    await this.#supervisor.act({do: 'kill', who: ALL})
    const [{dataDir}] = this.#cluster.nodes
    const reader = await clusterReader(this.#cluster)
    const log = reader?.logsOfNode(dataDir, reader.metadataGroup).at(0)
    const hardState = log?.hardState
    if (!log || !hardState) throw new Error('no HardState was found on the disk of n1')
    const entries = [...log.items].filter(item => item.kind === 'Entry').length
    return `all nodes were killed; n1: ${hardStateWords(hardState)} in ${hardState.file}, ${count(entries, 'entry', 'entries')}`
  }

  damage(): string {
    const patterns = this.#contract.damage ?? []
    const matches = this.#cluster.nodes.flatMap(n => damageableFiles(n.dataDir, patterns))
    if (matches.length === 0) throw new Error(`no file matches ${patterns.join(', ')}`)
    return `${count(matches.length, 'file')} may be damaged`
  }

  async close(): Promise<void> {
    await this.#written?.client.close()
  }

  async #leader(): Promise<number> {
    let leader = 0
    await this.#retry('election', async () => {
      const snapshot = await this.#supervisor.snapshot()
      leader = snapshot.leader
      return leader ? undefined : (snapshot.nodes.find(n => n.stateError)?.stateError ?? NO_LEADER)
    })
    return leader
  }

  async #append(client: CheckedClient): Promise<void> {
    await this.#retry('append', async () => {
      const value = `record-${Date.now()}`
      const sent = await client.append(LOG, value)
      if (sent.result !== 'ok') return sent.error
      this.#written = {client, offset: sent.offset, value}
      return undefined
    })
  }

  #record(): WrittenRecord {
    if (!this.#written) throw new Error('no record was written')
    return this.#written
  }

  async #readBack(): Promise<void> {
    const {client, offset, value} = this.#record()
    await this.#retry('read', async () => {
      // A new leader may apply the entries of earlier terms only with its first write.
      if (this.#hasStaleReads) await client.append(LOG, `after-${Date.now()}`)
      const read = await client.read(LOG, offset)
      if ('error' in read) return read.error
      const found = read.records.some(record => record.offset === offset && record.value === value)
      return found ? undefined : `the record that was acknowledged at offset ${offset} is not there`
    })
    if (this.#contract.lacks?.['repeatable-reads']) await this.#append(client)
  }

  /** `attempt` returns its error, or undefined on success. */
  async #retry(what: string, attempt: () => Promise<string | undefined>, limits?: Limits): Promise<void> {
    const {withinMs, stormMs} = limits ?? {withinMs: this.#contract.rules.leaderWithinMs, stormMs: STORM_MS_MAX}
    let error: string | undefined
    let isFinal = false
    const beganMs = performance.now()
    const storm = (): Storm | undefined => this.#rises.storm(beganMs, performance.now())
    const isOver = async (): Promise<boolean> => {
      error = await attempt()
      isFinal = error === undefined || this.#source?.violation !== undefined
      if (isFinal) return true
      const {id, state, detail, failure} = (await this.#supervisor.snapshot()).nodes.find(n => n.failure) ?? {}
      if (failure) error = `n${id} ${state} (${detail}).${quotedOutput(failure)}`
      isFinal = failure !== undefined
      return isFinal || (storm()?.tookMs ?? -1) >= stormMs
    }
    await timeoutClock.until(isOver, {withinMs, everyMs: RETRY_MS})
    if (error === undefined) return
    const elections = storm()
    const message = `${what} failed: ${error}${elections ? `; ${stormWords(elections)}` : ''}`
    throw isFinal ? new Error(message) : new OutOfTime(message)
  }
}

function delayWords(delayMs: number | undefined): string {
  const [longestMs] = FAILOVER_DELAYS_MS
  const added = `The links were delayed by ${longestMs} ms each way during the election, to test \`state\``
  if (delayMs === longestMs) return `. ${added}`
  const instead = delayMs === undefined ? 'without a delay' : `with ${delayMs} ms`
  return `. ${added}. No leader lasted with that, so it went on ${instead}, and a wrong \`term\` may not have shown`
}

function stormWords(storm: Storm): string {
  return `${describeStorm(storm)}. chronik's proxies or a busy machine can cause that. ${LONGER_TIMEOUTS}`
}
