import {statSync} from 'node:fs'
import {resolve} from 'node:path'
import {Flags, type Interfaces} from '@oclif/core'
import {ChronikError, EXIT, type ExitCode, UsageError} from '../../base/errors.ts'
import type {NodeId} from '../../base/ids.ts'
import {oneLine} from '../../base/one-line.ts'
import {BaseCommand} from '../../cli/base.ts'
import {statusTable} from '../../cli/status-table.ts'
import type {AttachedOptions} from '../../contracts/attached.ts'
import {isHost, parseExec} from '../../engines/attached/command.ts'
import {discover, unresolvable} from '../../engines/attached/discover.ts'
import {ATTACHED} from '../../engines/index.ts'
import {readCluster} from '../../supervisor/registry.ts'
import {up} from '../../supervisor/up.ts'

export default class ClusterAttach extends BaseCommand {
  static override summary = 'Attach to an externally managed cluster, to monitor and test it over the Kafka protocol.'
  static override usage =
    "--bootstrap-server H:P,... [--node-dir N=PATH]... [--node-log N=PATH]... [--exec VERB='CMD']... -c NAME"
  static override examples = [
    'chronik cluster attach --bootstrap-server k1:9092,k2:9092 -c prod',
    "chronik cluster attach --bootstrap-server k1:9092 --exec kill='kill-it {host}'",
  ]
  static override flags = {
    'bootstrap-server': Flags.string({
      helpValue: 'H:P,...',
      required: true,
      summary: 'comma-separated broker addresses',
    }),
    'node-dir': Flags.string({
      helpValue: 'N=PATH',
      multiple: true,
      multipleNonGreedy: true,
      summary: "local path of broker N's data directory",
    }),
    'node-log': Flags.string({
      helpValue: 'N=PATH',
      multiple: true,
      multipleNonGreedy: true,
      summary: 'log file of broker N',
    }),
    exec: Flags.string({
      helpValue: "VERB='CMD'",
      multiple: true,
      multipleNonGreedy: true,
      summary:
        'command that performs VERB (kill, stop, start, pause, resume, fetch) on a node. Placeholders: {node} {host} {port}, and {dir} for fetch. Put {lossy} before the start program to enable power loss',
    }),
  }

  protected async execute(flags: Interfaces.InferredFlags<typeof ClusterAttach.flags>): Promise<ExitCode> {
    if (!this.placeTyped) throw new UsageError('Specify a name for the cluster with -c NAME.')
    const bootstrap = flags['bootstrap-server'].split(',').map(parseAddress)
    const place = this.place()
    const there = readCluster(place)
    if (there.spec)
      throw new ChronikError(
        'CHRONIK_OTHER_SETTINGS',
        EXIT.labState,
        `Cluster ${place.name} already exists (${there.spec.engine}, ${there.state}).`,
        {next: 'chronik cluster purge'},
      )
    const {nodes, runs, separateControllers, shift} = await discover(bootstrap, Math.min(this.timeoutMs, 10_000))
    const unknown = await unresolvable({nodes, shift})
    if (unknown.length === nodes.length)
      throw new ChronikError('CHRONIK_NOT_ATTACHED', EXIT.environment, unknown.join('\n'))
    for (const line of unknown) this.err(line)
    const dirs = pathsOf('--node-dir', flags['node-dir'], {nodes, shift}, s => s.isDirectory())
    const logs = pathsOf('--node-log', flags['node-log'], {nodes, shift}, s => s.isFile())
    const attached: AttachedOptions = {
      ...(runs ? {runs} : {}),
      ...(shift ? {shift} : {}),
      ...(separateControllers ? {separateControllers} : {}),
      nodes: nodes.map(n => ({
        ...n,
        ...(dirs.has(n.node) ? {dataDir: dirs.get(n.node)} : {}),
        ...(logs.has(n.node) ? {logFile: logs.get(n.node)} : {}),
      })),
      exec: Object.fromEntries((flags.exec ?? []).map(text => parseExec(text, nodes.length))),
      cwd: process.cwd(),
    }
    // Only a program that is started with the lab's library tells what it has not synced.
    const disk = attached.exec.start?.includes('{lossy}') ? 'lossy' : undefined
    if (disk && dirs.size < nodes.length) throw new UsageError('{lossy} requires --node-dir for every broker')
    const {client, snapshot} = await up({place, engine: ATTACHED, disk, engineOptions: {attached}}, this.asker)
    client.close()
    if (this.asJson)
      this.json({
        cluster: snapshot.cluster,
        runs: runs ?? null,
        bootstrap: snapshot.bootstrap,
        dir: snapshot.dir,
        nodes: snapshot.nodes.map(n => ({id: n.id, state: n.state, kafka: `${n.kafka.host}:${n.kafka.port}`})),
        ...snapshot.attached,
      })
    else {
      this.out(statusTable(snapshot, Date.now(), {wide: true, colour: this.colour}))
      if (shift) this.out('broker ids start at 0: n1 is broker 0, n2 is broker 1, and so on')
      for (const line of lacking(attached)) this.out(line)
    }
    this.next('chronik load', 'chronik dashboard')
    return EXIT.ok
  }
}

/** What cannot be done or seen, and what would change that. */
function lacking({exec, nodes}: AttachedOptions): string[] {
  const lines: string[] = []
  const verbs = (['kill', 'stop', 'start'] as const).filter(verb => exec[verb] === undefined)
  if (verbs.length > 0)
    lines.push(`no command for ${verbs.join(', ')}: ${verbs.map(verb => `--exec ${verb}='CMD'`).join(' ')}`)
  const without = (key: 'dataDir' | 'logFile'): string =>
    nodes
      .filter(n => n[key] === undefined)
      .map(n => `n${n.node}`)
      .join(' ')
  if (without('dataDir') !== '' && exec.fetch === undefined)
    lines.push(`no data directory for ${without('dataDir')}: use --node-dir N=PATH or --exec fetch='CMD'`)
  if (without('logFile') !== '') lines.push(`no log file for ${without('logFile')}: use --node-log N=PATH`)
  return lines
}

/** `h1:9092`, `[::1]:9092` */
function parseAddress(text: string): {host: string; port: number} {
  const [, bare, bracketed, digits] = /^\s*(?:([^\s:[\]]+)|\[([0-9A-Fa-f:]+)\]):(\d{1,5})\s*$/.exec(text) ?? []
  const host = bare ?? bracketed ?? ''
  const port = Number(digits)
  if (!isHost(host) || !(port >= 1 && port <= 65_535))
    throw new UsageError(`--bootstrap-server ${oneLine(text).slice(0, 80)}: expected HOST:PORT[,HOST:PORT...]`)
  return {host, port}
}

function pathsOf(
  flag: string,
  pairs: readonly string[] | undefined,
  {nodes, shift}: Pick<AttachedOptions, 'nodes' | 'shift'>,
  is: (stat: {isDirectory(): boolean; isFile(): boolean}) => boolean,
): Map<NodeId, string> {
  const paths = new Map<NodeId, string>()
  const above = shift ?? 0
  for (const pair of pairs ?? []) {
    const [, number, path] = /^n?(\d{1,4})=(.+)$/.exec(pair) ?? []
    if (path === undefined) throw new UsageError(`${flag} ${oneLine(pair).slice(0, 80)}: expected N=PATH`)
    const broker = Number(number)
    const node = broker + above
    if (!nodes.some(n => n.node === node))
      throw new UsageError(`${flag} ${broker}: unknown broker; the ids are ${nodes.map(n => n.node - above).join(' ')}`)
    if (paths.has(node)) throw new UsageError(`${flag} ${broker} is given twice`)
    const stat = statSync(path, {throwIfNoEntry: false})
    if (!stat || !is(stat))
      throw new UsageError(`${flag} ${broker}: ${oneLine(path)} is ${stat ? 'the wrong type of file' : 'missing'}`)
    paths.set(node, resolve(path))
  }
  return paths
}
