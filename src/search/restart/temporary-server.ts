// A server of `verify restart`: a temporary cluster that is wiped between its uses.
import {cpSync, readFileSync} from 'node:fs'
import {rm} from 'node:fs/promises'
import {dirname, join, resolve} from 'node:path'
import type {NodeConfig} from '../../base/contracts/node-config.ts'
import type {FileSystemModel} from '../../base/contracts/power-loss.ts'
import type {Restart} from '../../base/contracts/restart-case.ts'
import {ChronikError} from '../../base/errors.ts'
import {invariant} from '../../base/invariant.ts'
import type {SupervisorClient} from '../../cluster/supervisor/client.ts'
import {nodeConfigs} from '../../cluster/supervisor/files/plan.ts'
import {readSpec} from '../../cluster/supervisor/files/spec.ts'
import {takeDown} from '../../cluster/supervisor/take-down.ts'
import type {EngineNode} from '../../engines/api.ts'
import type {Definition} from '../../engines/defined/definition.ts'
import {nodeOf, workingDirectoryOf} from '../../engines/defined/node.ts'
import type {Engine, EngineCluster} from '../../engines/engine.ts'
import type {NewCluster} from '../../lab/new-cluster.ts'
import type {Exit, NodeLaunch, Server} from './server.ts'

const CLOSE_MS = 60_000
const ALL = {role: 'all'} as const

export interface ServerOptions {
  engine: Engine
  fileSystem?: FileSystemModel
  /** Takes the server when its user has closed it. */
  release(server: TemporaryServer): Promise<void>
}

export class TemporaryServer implements Server {
  readonly nodes: ReadonlyArray<EngineNode<string>>
  readonly #supervisor: SupervisorClient
  readonly #options: ServerOptions
  readonly #definition: Definition
  readonly #cluster: EngineCluster
  readonly #configs: readonly NodeConfig[]
  readonly #logFiles: readonly string[]
  #exit: Promise<Exit | undefined> | undefined

  constructor({client, dir, snapshot}: NewCluster, options: ServerOptions) {
    const [spec, {definition}] = [readSpec(dir), options.engine]
    invariant(spec !== undefined && definition !== undefined, 'a server has a specification and a definition', {dir})
    this.#supervisor = client
    this.#options = options
    this.#definition = definition
    this.#cluster = {dir, options: spec.engineOptions ?? {}}
    this.#configs = nodeConfigs(dir, spec, dir)
    this.#logFiles = snapshot.nodes.map(node => node.logFile)
    this.nodes = this.#configs.map(config => nodeOf(definition, config, this.#cluster))
  }

  async end(how: Restart): Promise<void> {
    const loss = how === 'power loss' && {powerLoss: true, losesAll: true, fileSystem: this.#options.fileSystem}
    if (how === 'absence') await this.#supervisor.act({do: 'stop', who: {nodes: [this.nodes.length]}})
    else
      await this.#supervisor.act(
        how === 'stop' ? {do: 'stop', who: ALL} : {do: 'kill', who: ALL, timeoutMs: 0, ...loss},
      )
  }

  async start(): Promise<void> {
    try {
      await this.#supervisor.act({do: 'start', timeoutMs: 0})
    } catch (error) {
      if (!(error instanceof ChronikError && error.code === 'CHRONIK_NODE_FAILED' && (await this.exit()))) throw error
    }
  }

  /** Concurrent callers share one request. */
  exit(): Promise<Exit | undefined> {
    this.#exit ??= this.#askExit().finally(() => {
      this.#exit = undefined
    })
    return this.#exit
  }

  async #askExit(): Promise<Exit | undefined> {
    const {id, detail, failure} = (await this.#supervisor.snapshot()).nodes.find(node => node.failure) ?? {}
    if (!failure) return undefined
    const message = failure.notStarted ? `n${id} does not start: ${failure.notStarted}` : `n${id} exits (${detail})`
    return {message, output: failure.output.lines, isCrash: Boolean(failure.crashed)}
  }

  output(): string[] {
    return this.#logFiles.map(file => readFileSync(file, 'utf8'))
  }

  async wipe(): Promise<void> {
    await this.end('kill')
    const paths = [...this.nodes.map(node => node.dir), ...this.#logFiles]
    await Promise.all(paths.map(path => rm(path, {recursive: true, force: true})))
  }

  async export(target: string): Promise<NodeLaunch[]> {
    const {command, config, files, env, format} = this.#definition
    const {dir, options} = this.#cluster
    await this.wipe()
    const launches: NodeLaunch[] = []
    for (const [at, node] of this.nodes.entries()) {
      if (format) {
        await this.#options.engine.prepare(this.#configs[at], this.#cluster)
        cpSync(node.dir, join(target, `n${node.number}`), {recursive: true})
      }
      const placed = (word: string): string =>
        options.file && /^\.\.?\//.test(word) ? resolve(dirname(options.file.path), word) : word
      const further = Object.entries(files?.(node) ?? {}).map(([name, text]) => [join(node.configDir, name), text])
      launches.push({
        dir,
        command: (await command(node)).map(word => placed(String(word))),
        cwd: workingDirectoryOf(this.#definition, node, options.file?.path),
        env: Object.fromEntries(Object.entries(env?.(node) ?? {}).map(([name, value]) => [name, String(value)])),
        files: {...(config && {[node.configFile]: config(node)}), ...Object.fromEntries(further)},
        dataDir: node.dir,
        client: {host: node.listen.client.host, port: node.listen.client.port},
      })
    }
    return launches
  }

  close(): Promise<void> {
    return this.#options.release(this)
  }

  async remove(): Promise<void> {
    await takeDown(this.#supervisor, 'kill', CLOSE_MS).catch(() => this.#supervisor.close())
  }
}
