import {join} from 'node:path'
import {createInterface} from 'node:readline'
import type {Command} from '@oclif/core'
import {execa} from 'execa'
import type {Requester} from '../base/contracts/action.ts'
import type {NodeId} from '../base/ids.ts'
import {nodeNames} from '../base/node-names.ts'
import {packageRoot} from '../base/package-root.ts'
import {OutputReader} from '../cluster/output/reader.ts'
import {logFileOf} from '../cluster/supervisor/attached/attached.ts'
import type {SupervisorClient} from '../cluster/supervisor/client.ts'
import {type ClusterPlace, connect, readCluster, runsRoot} from '../cluster/supervisor/registry.ts'
import {takeDown} from '../cluster/supervisor/take-down.ts'
import type {RunRequest} from '../lab/request.ts'
import type {HostLine} from '../lab/run-events.ts'
import type {Report} from '../report/report.ts'
import {lastLine} from '../report/tty.ts'
import {placeOptions} from '../run/resolved-run.ts'
import {drawSeed, startSuite} from '../run/run.ts'
import {findLab} from '../run/suites.ts'
import {faultMenu} from './dashboard/fault-menu.ts'
import {lacksOfCluster} from './dashboard/lacks.ts'
import {messageFirst} from './dashboard/message-first.ts'
import {ClusterReplicaFeed} from './dashboard/replica-feed.ts'
import {suiteMenu} from './dashboard/suite-menu.ts'
import {walFeed} from './dashboard/wal-feed.ts'
import {withInvocation} from './invocation.ts'
import {outputText} from './output-text.ts'
import {recordedLab, verifyCommand} from './recorded-lab.ts'
import {scaffold} from './scaffold.ts'
import {tildePath} from './status-table.ts'
import type {Feed, Host, MenuContext, ReplicaFeed, Running, RunningVerify} from './tui/host.ts'
import type {MenuItem, MenuName} from './tui/menu.ts'

const TAIL_BYTES = 65_536
const DOWN_MS = 30_000

/** Gives the dashboard its cluster, files and child processes. */
export class ClusterHost implements Host {
  readonly #place: ClusterPlace
  readonly #requester: Requester
  readonly #commands: readonly Command.Cached[]
  readonly #savedLabs: MenuItem[] = []

  constructor(place: ClusterPlace, requester: Requester, commands: readonly Command.Cached[]) {
    this.#commands = commands
    this.#place = place
    this.#requester = requester
  }

  connect(): Promise<SupervisorClient> {
    return connect(this.#place, this.#requester)
  }

  clusterState(): 'starting' | 'up' | 'stopped' | 'LOST' | 'none' {
    return readCluster(this.#place).state
  }

  walFeed(group: string): Feed {
    return walFeed(this.#place, group)
  }

  replicaFeed(group: string): ReplicaFeed {
    return new ClusterReplicaFeed(group)
  }

  logFeed(node: NodeId): Feed {
    const path = logFileOf(this.#place.dir, readCluster(this.#place).spec?.engineOptions, node)
    const output = new OutputReader(path, {lastBytes: TAIL_BYTES})
    return () => [...output.lines()].map(line => ({text: ` ${outputText({...line, text: messageFirst(line.text)})}`}))
  }

  run(words: readonly string[], onLine: (text: string) => void): Running {
    const named = words.some(w => /^(-c|--cluster|--dir)(=|$)/.test(w)) || words[0] === 'verify' || words[0] === 'help'
    return child(named ? words : [...words, ...this.#clusterArgs()], {onLine, cluster: this.#place.name})
  }

  load(): Running {
    return child(['load', '--quiet', '--with-creator', ...this.#clusterArgs()], {cluster: this.#place.name, held: true})
  }

  verify(suite: string, report: (line: HostLine) => void): RunningVerify {
    const place = this.#place
    // The journal distinguishes the run's actions from those of the user.
    const who = {...this.#requester, name: 'chronik verify'}
    // The dashboard cuts no power of the user's cluster. The run's last line says that this was not tested.
    const request: RunRequest = {suite, ...placeOptions(place), waive: ['power-loss'], seed: drawSeed()}
    const running = startSuite({request, lab: findLab(suite), cluster: place, who}, report)
    return {
      runPath: tildePath(running.dir),
      done: running.done.then(report => ({end: endOf(report), tone: toneOf(report)})),
      interrupt: () => running.interrupt(),
    }
  }

  menu(name: MenuName, context: MenuContext): MenuItem[] {
    const {snapshot} = context
    if (name === 'Faults') return faultMenu(this.#commands, lacksOfCluster(snapshot), context)
    const {spec} = readCluster(this.#place)
    return spec ? [...this.#savedLabs, ...suiteMenu(snapshot, suite => verifyCommand(suite, this.#place, spec))] : []
  }

  saveLab(name: string): string {
    const {spec} = readCluster(this.#place)
    if (!spec) throw new Error(`Cluster ${this.#place.name} does not exist.`)
    const {command, source} = recordedLab(name, this.#place, spec)
    scaffold('lab', name, source)
    const summary = `Replays the saved faults on ${spec.engineOptions?.attached ? 'this' : 'a temporary'} cluster.`
    this.#savedLabs.unshift({kind: 'command', name, summary, command, fields: []})
    return command
  }

  async down(client: SupervisorClient): Promise<string> {
    const {stopped} = await takeDown(client, 'stop', DOWN_MS)
    return `${nodeNames(stopped)} stopped; ${this.#place.name} is down; its data and ports are kept`
  }

  #clusterArgs(): string[] {
    const {dir} = placeOptions(this.#place)
    if (dir !== undefined) return ['--dir', dir]
    return this.#place.name === 'default' ? [] : ['-c', this.#place.name]
  }
}

function endOf(report: Report): string {
  const runPath = tildePath(join(runsRoot(), 'latest'))
  if (report.error && !report.interrupted) return report.error.message
  return lastLine(report, {paint: text => text, runPath, spell: withInvocation})
}

function toneOf(report: Report): 'good' | 'bad' | 'warn' {
  return report.result === 'pass' && !report.loss ? 'good' : report.result === 'fail' ? 'bad' : 'warn'
}

interface ChildOptions {
  cluster: string
  onLine?: (text: string) => void
  /** The child exits when its standard input closes, so it never outlives this process. */
  held?: boolean
}

/** Runs chronik as a child process, and captures its output. */
function child(words: readonly string[], o: ChildOptions): Running {
  const program = join(packageRoot(), 'bin', 'run.js')
  const process_ = execa(process.execPath, [program, ...words], {
    stdin: o.held ? 'pipe' : 'ignore',
    env: {CHRONIK_CLUSTER: o.cluster, NO_COLOR: '1'},
    buffer: false,
    cleanup: false,
    reject: false,
    // It may still have to stop nodes.
    forceKillAfterDelay: false,
  })
  process_.stdin?.on('error', () => undefined)
  let last = ''
  for (const input of [process_.stdout, process_.stderr])
    createInterface({input}).on('line', line => {
      if (line.trim() !== '') last = line
      o.onLine?.(line)
    })
  const done = process_.then(({exitCode, signal, originalMessage}) => {
    if (exitCode === undefined && !signal) throw new Error(originalMessage)
    return {ok: exitCode === 0, last: last || (exitCode === 0 ? 'done' : (signal ?? `exit ${exitCode}`))}
  })
  return {
    pid: process_.pid,
    done,
    end: () => {
      if (o.held) process_.stdin?.end()
      else process_.kill('SIGTERM')
    },
  }
}
