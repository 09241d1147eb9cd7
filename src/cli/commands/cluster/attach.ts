import {statSync} from 'node:fs'
import {resolve} from 'node:path'
import {Flags, type Interfaces} from '@oclif/core'
import type {AttachedOptions} from '../../../base/contracts/attached.ts'
import {ChronikError, EXIT, type ExitCode, UsageError} from '../../../base/errors.ts'
import type {NodeId} from '../../../base/ids.ts'
import {oneLine} from '../../../base/one-line.ts'
import {readCluster} from '../../../cluster/supervisor/registry.ts'
import {up} from '../../../cluster/supervisor/up.ts'
import {parseExec} from '../../../engines/attached/command.ts'
import {discover, unresolvable} from '../../../engines/attached/discover.ts'
import {targetsIn} from '../../../engines/attached/environment.ts'
import {ATTACHED} from '../../../engines/index.ts'
import {parseAddresses} from '../../attach/addresses.ts'
import {BaseCommand} from '../../base.ts'
import {listenersJson, statusTable} from '../../status-table.ts'

export default class ClusterAttach extends BaseCommand {
  static override summary = 'Attach to an externally managed cluster, to monitor and test it over the Kafka protocol.'
  static override usage =
    "--bootstrap-server H:P,... [--command-config FILE] [--node-dir N=PATH]... [--node-log N=PATH]... [--exec VERB='CMD']... -c NAME"
  static override examples = [
    'chronik cluster attach --bootstrap-server k1:9092,k2:9092 -c prod',
    'chronik cluster attach --command-config client.properties -c prod',
    "chronik cluster attach --bootstrap-server k1:9092 --exec kill='kill-it {host}'",
  ]
  static override flags = {
    'bootstrap-server': Flags.string({
      helpValue: 'H:P,...',
      summary: 'broker addresses, as in bootstrap.servers or listeners; ID@H:P names a broker that is down',
    }),
    'command-config': Flags.string({
      helpValue: 'FILE',
      summary: "client.properties with the TLS and SASL settings, as for Kafka's tools",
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
    const file = flags['command-config']
    const config =
      file === undefined ? undefined : (await import('../../attach/command-config.ts')).readCommandConfig(file)
    const servers = flags['bootstrap-server'] ?? config?.bootstrap
    if (servers === undefined)
      throw new UsageError('Specify --bootstrap-server HOST:PORT, or a --command-config with bootstrap.servers.')
    const bootstrap = parseAddresses(servers)
    if (config?.unused.length) this.err(`Not used from --command-config: ${config.unused.join(', ')}`)
    const place = this.place()
    const there = readCluster(place)
    if (there.spec)
      throw new ChronikError(
        'CHRONIK_OTHER_SETTINGS',
        EXIT.labState,
        `Cluster ${place.name} already exists (${there.spec.engine}, ${there.state}).`,
        {next: 'chronik cluster purge'},
      )
    const found = await discover(bootstrap, Math.min(this.timeoutMs, 10_000), config?.credentials)
    const {nodes, runs, shift} = found
    const unknown = await unresolvable({nodes, shift})
    if (unknown.length === nodes.filter(n => n.port !== 0).length)
      throw new ChronikError('CHRONIK_NOT_ATTACHED', EXIT.environment, unknown.join('\n'))
    for (const line of unknown) this.err(line)
    const dirs = pathsOf('--node-dir', flags['node-dir'], {nodes, shift}, s => s.isDirectory())
    const logs = pathsOf('--node-log', flags['node-log'], {nodes, shift}, s => s.isFile())
    const attached: AttachedOptions = {
      ...found,
      credentials: config?.credentials,
      nodes: nodes.map(n => ({
        ...n,
        ...(dirs.has(n.node) ? {dataDir: dirs.get(n.node)} : {}),
        ...(logs.has(n.node) ? {logFile: logs.get(n.node)} : {}),
      })),
      exec: Object.fromEntries((flags.exec ?? []).map(text => parseExec(text, nodes.length))),
      cwd: process.cwd(),
      targets: targetsIn(process.env),
    }
    // Unsynced writes are tracked only for a broker that is started through `{lossy}`.
    const disk = attached.exec.start?.includes('{lossy}') ? 'lossy' : undefined
    if (disk && dirs.size < nodes.length) throw new UsageError('{lossy} requires --node-dir for every broker')
    const {client, snapshot} = await this.waitingFor(
      'the brokers to respond',
      up({place, engine: ATTACHED, disk, engineOptions: {attached}}, this.requester),
    )
    client.close()
    if (this.asJson)
      this.json({
        cluster: snapshot.cluster,
        runs: runs ?? null,
        bootstrap: snapshot.bootstrap,
        dir: snapshot.dir,
        nodes: snapshot.nodes.map(n => ({id: n.id, state: n.state, kafka: listenersJson(snapshot, n).kafka})),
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

/** The faults and evidence that are unavailable, each with the flag that enables it. */
function lacking({exec, nodes}: AttachedOptions): string[] {
  const lines = nodes.filter(n => n.port === 0).map(n => `n${n.node} is down; its address will be known when it starts`)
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
