import {statfsSync} from 'node:fs'
import {EXIT, type ExitCode} from '../../base/errors.ts'
import {oneLine} from '../../base/one-line.ts'
import {shellWord} from '../../base/shell-word.ts'
import {formatBytes} from '../../base/units.ts'
import {leftFaults} from '../../cluster/supervisor/faults/list.ts'
import {isFree} from '../../cluster/supervisor/files/ports.ts'
import {removeAsOwner} from '../../cluster/supervisor/files/remove.ts'
import {scratchLeftOvers} from '../../cluster/supervisor/files/scratch-left-overs.ts'
import {settle} from '../../cluster/supervisor/files/take-over.ts'
import {portOwner} from '../../cluster/supervisor/processes/port-owner.ts'
import {listedProcesses, stillThere} from '../../cluster/supervisor/processes/process-list.ts'
import {clustersRoot, listClusters, readCluster} from '../../cluster/supervisor/registry.ts'
import {powerLossSupport} from '../../disk/tracer/mechanism.ts'
import {builtInAvailability} from '../../engines/index.ts'
import {BaseCommand} from '../base.ts'
import {tildePath} from '../status-table.ts'
import {columns} from '../terminal.ts'

const PORTS = [9_092, 9_093, 9_094, 9_192, 9_193, 9_194]
const FREE_BYTES_MIN = 1_000_000_000

interface Finding {
  what: string
  /** `ok`, `note` (works, but worth knowing) or `BAD`. */
  state: 'ok' | 'note' | 'BAD'
  seen: string
  next?: string
  /** The directory that a temporary cluster left behind. */
  dir?: string
  /** Removes what a killed supervisor left behind, and returns a description. */
  heal?(): Promise<string>
}

export default class Doctor extends BaseCommand {
  static override summary = 'Check Node.js, ports, disk space and engines, and suggest fixes.'
  static override description =
    'Also lists processes, faults and temporary directories left by a killed supervisor. In a terminal, doctor offers to clean them up; --yes does so without asking.'
  static override usage = '[--yes]'
  static override examples = ['chronik doctor', 'chronik doctor --yes']

  protected async execute(): Promise<ExitCode> {
    const findings = [
      nodeVersion(),
      platform(),
      await ports(),
      disk(),
      await powerLoss(),
      ...(await engines()),
      ...clusters(),
      ...leftOvers(),
    ]
    if (this.asJson) for (const finding of findings) this.json(finding)
    else this.verbatim(table(findings, next => this.hint(next)))
    await this.#heal(findings)
    return findings.some(f => f.state === 'BAD') ? EXIT.environment : EXIT.ok
  }

  async #heal(findings: readonly Finding[]): Promise<void> {
    const left = findings.filter(f => f.heal)
    if (left.length === 0 || !this.mayAsk) return
    const what = left.map(f => f.dir ?? f.what).join(', ')
    if (!(await this.ask(`Clean up after ${what}? Cluster data is kept.`))) return
    for (const finding of left) {
      const healed = await finding.heal?.()
      if (this.asJson) this.json({what: finding.what, healed})
      else this.out(`${finding.what}: ${healed}`)
    }
  }
}

function table(findings: readonly Finding[], hint: (command: string) => string): string {
  const rows = findings.flatMap(({what, state, seen, next}) => [
    [what, state, seen],
    ...(next ? [`Try: ${hint(next)}`] : []),
  ])
  return columns([['CHECK', 'STATE', 'DETAILS'], ...rows])
}

function nodeVersion(): Finding {
  const [major, minor] = process.versions.node.split('.').map(Number)
  const old = major < 20 || (major === 20 && minor < 19)
  return {what: 'Node.js', state: old ? 'BAD' : 'ok', seen: `${process.versions.node} (20.19 or newer is needed)`}
}

function platform(): Finding {
  const known = process.platform === 'linux' || process.platform === 'darwin'
  return {
    what: 'platform',
    state: known ? 'ok' : 'BAD',
    seen: known ? process.platform : `${process.platform}: use WSL 2`,
  }
}

async function ports(): Promise<Finding> {
  const taken = new Map<string, number[]>()
  for (const port of PORTS)
    if (!(await isFree(port))) {
      const who = listener(port)
      taken.set(who, [...(taken.get(who) ?? []), port])
    }
  if (taken.size === 0) return {what: 'ports', state: 'ok', seen: '9092-9094 and 9192-9194 are free'}
  const seen = [...taken].map(([who, list]) => `${list.join(' ')}${who}`).join(', ')
  return {what: 'ports', state: 'note', seen: `in use: ${seen}; a new cluster will use other ports`}
}

/** The owner of a port: ` (cluster five)` or ` (pid 4121 java)`. Empty if unknown. */
function listener(port: number): string {
  const cluster = listClusters().find(
    c => c.state === 'up' && c.spec?.nodes.some(n => n.kafkaPort === port || n.raftPort === port),
  )
  if (cluster) return ` (cluster ${cluster.name})`
  const owner = portOwner(port)
  return owner ? ` (pid ${owner.pid} ${oneLine(owner.command)})` : ''
}

function disk(): Finding {
  const stat = statfsSync(process.env.HOME ?? '/')
  const free = stat.bavail * stat.bsize
  return {what: 'disk', state: free < FREE_BYTES_MIN ? 'note' : 'ok', seen: `${formatBytes(free)} free`}
}

async function powerLoss(): Promise<Finding> {
  const {isComplete, text} = await powerLossSupport()
  return {what: 'power loss', state: isComplete ? 'ok' : 'note', seen: text}
}

/** A missing engine is only a note, because everything else works without it. */
async function engines(): Promise<Finding[]> {
  const found = await builtInAvailability()
  return found.map(({name, available, found: seen, missing, next}) => ({
    what: `engine ${name}`,
    state: available ? 'ok' : 'note',
    seen: available ? seen : missing,
    ...(next && next !== 'chronik doctor' ? {next} : {}),
  }))
}

function clusters(): Finding[] {
  const found = listClusters()
  if (found.length === 0) return [{what: 'clusters', state: 'ok', seen: `none in ${tildePath(clustersRoot())}`}]
  return found.map(c => {
    const what = `cluster ${c.name}`
    if (c.state !== 'LOST') return {what, state: 'ok', seen: c.state}
    const left = stillThere(listedProcesses(c.dir))
    const faults = leftFaults(c.dir)
    const over =
      faults.length > 0
        ? `; faults that ended with it: ${faults.map(f => `${f.name} ${f.kind} ${oneLine(f.what)}`).join(', ')}`
        : ''
    return {
      what,
      state: 'note',
      seen:
        left.length > 0
          ? `its supervisor died, ${left.map(p => `n${p.node} (pid ${p.pid})`).join(' ')} left running${over}`
          : `its supervisor died; no nodes are running, data is kept${over}`,
      next: `chronik cluster down${c.here ?? ''}`,
      // A dead supervisor that left no process or fault needs no cleanup: the next `cluster up` recovers.
      ...(left.length > 0 || faults.length > 0 ? {heal: () => ended(c.dir)} : {}),
    }
  })
}

/** Directories of temporary clusters whose supervisor was killed. */
function leftOvers(): Finding[] {
  return scratchLeftOvers(Date.now()).map(dir => {
    const {spec} = readCluster({name: 'scratch', dir})
    const finding: Finding = {what: 'left-over', state: 'note', dir, seen: `${dir}: left by a temporary cluster`}
    return spec
      ? {...finding, next: `chronik cluster purge --dir ${shellWord(dir)}`, heal: () => removed(dir, spec.clusterId)}
      : {...finding, next: `rm -r ${shellWord(dir)}`}
  })
}

async function ended(dir: string): Promise<string> {
  const killed = await settle(dir)
  return [...killed.map(p => `n${p.node} (pid ${p.pid}) killed with SIGKILL`), 'down; data and ports are kept'].join(
    ', ',
  )
}

async function removed(dir: string, clusterId: string): Promise<string> {
  const kept = await removeAsOwner(dir, clusterId)
  return kept.length === 0
    ? `${dir} removed`
    : `${dir} kept, because it contains unrelated files: ${oneLine(kept.slice(0, 5).join(' '))}`
}
