// Provides the servers of `verify restart`, with the user's engine and settings.

import type {ServerPlan} from '../base/contracts/restart-case.ts'
import {ChronikError, EXIT, UsageError} from '../base/errors.ts'
import {scratch} from '../cluster/supervisor/up.ts'
import {generatedCallsOf} from '../engines/defined/generated-calls.ts'
import type {Engine} from '../engines/engine.ts'
import {engineOf, maxNodesOf, releaseOf} from '../engines/index.ts'
import {withoutSettings} from '../engines/setting-names.ts'
import {splitSettings} from '../engines/settings.ts'
import type {Lab} from '../lab/api.ts'
import type {EngineCalls, Server, Servers} from '../search/restart/server.ts'
import {TemporaryServer} from '../search/restart/temporary-server.ts'
import {lackedForSync} from './promise.ts'
import type {HostedRun} from './resolved-run.ts'
import {scratchRequest} from './temporary-cluster.ts'

/** Each idle server keeps a supervisor, which saves the start of another. */
const IDLE_MAX = 4

type Settings = ServerPlan['settings']

export class RestartServers implements Servers {
  readonly calls: EngineCalls
  readonly sizes: readonly number[]
  readonly servesWithinMs: number
  readonly controlMinMs = 1_000
  readonly release: string | undefined
  readonly whyNoPowerLoss: string | undefined
  /** Why the machine or the engine file prevents a power loss that the program promises to survive. */
  readonly obstacle: string | undefined
  readonly #run: HostedRun
  readonly #lab: Lab
  readonly #engine: Engine
  readonly #all = new Set<TemporaryServer>()
  readonly #idle: Array<{key: string; server: TemporaryServer}> = []

  private constructor(run: HostedRun, lab: Lab, engine: Engine, calls: EngineCalls, release: string | undefined) {
    this.#run = run
    this.#lab = lab
    this.#engine = engine
    this.calls = calls
    this.release = release
    const {minNodes = 1, rules, cannot} = engine.contract
    const possible = [1, 3].filter(n => n <= maxNodesOf(run) && (n >= minNodes || calls.standalone))
    this.sizes = possible.filter(n => n === (run.request.nodes ?? n))
    if (this.sizes.length === 0 || run.request.controllers)
      throw new UsageError(
        `On this engine, ${lab.about.name} runs on ${possible.join(' or ')} nodes, without --controllers.`,
      )
    this.servesWithinMs = 2 * rules.leaderWithinMs
    const settings = {...this.#syncSetting, ...run.engineOptions?.properties}
    const lacked = run.request.promise === 'synced' ? undefined : lackedForSync(rules, settings, release)
    const whyImpossible = process.platform === 'linux' ? cannot['power-loss'] : 'tracking writes needs Linux'
    this.obstacle = lacked === undefined ? whyImpossible : undefined
    this.whyNoPowerLoss = this.obstacle ?? (lacked && `without ${lacked}, a power loss may remove data`)
  }

  static async of(run: HostedRun, lab: Lab): Promise<RestartServers> {
    const engine = await engineOf(run)
    const calls = await generatedCallsOf(engine.definition, run.engineOptions)
    return new RestartServers(run, lab, engine, calls, await releaseOf(run))
  }

  /** What makes the broker promise to survive a power loss, unless the user has decided that. */
  get #syncSetting(): Settings {
    const sync = this.#engine.contract.rules.syncsOnlyWith
    if (!sync) return {}
    const given = this.#run.engineOptions?.properties ?? {}
    const {name, brokerName = name, value} = sync
    return name in given || brokerName in given ? {} : {[brokerName]: value}
  }

  async open(plan: ServerPlan, signal: AbortSignal): Promise<Server> {
    const isLossy = plan.restarts.includes('power loss')
    if (isLossy && this.whyNoPowerLoss !== undefined)
      throw new ChronikError('CHRONIK_LAB', EXIT.usage, `The case has a power loss, but ${this.whyNoPowerLoss}.`)
    const settings = isLossy
      ? {...withoutSettings(plan.settings, this.#syncSetting), ...this.#syncSetting}
      : plan.settings
    // A cluster's monitors, and the record of unsynced writes, would remember the earlier use.
    const key = plan.nodes === 1 && !isLossy ? JSON.stringify(settings) : undefined
    const at = this.#idle.findIndex(idle => idle.key === key)
    const server =
      at >= 0 ? this.#idle.splice(at, 1)[0].server : await this.#create({...plan, settings}, isLossy, key, signal)
    await server.start()
    return server
  }

  async close(): Promise<void> {
    await Promise.all([...this.#all].map(server => this.#remove(server)))
  }

  async #create(
    {nodes, settings}: ServerPlan,
    isLossy: boolean,
    key: string | undefined,
    signal: AbortSignal,
  ): Promise<TemporaryServer> {
    const run = this.#run
    const drawn = splitSettings(this.#engine, withoutSettings(settings, run.engineOptions?.properties ?? {}))
    const request = scratchRequest(run, this.#lab, isLossy, drawn.properties)
    const size = {nodes, controllers: 0, standalone: this.calls.standalone}
    const cluster = await scratch(
      {...request, ...size, settings: {links: 'direct', ...drawn.settings, ...request.settings}, wait: false, signal},
      run.who,
    )
    const server = new TemporaryServer(cluster, {
      engine: this.#engine,
      fileSystem: run.request.fileSystem,
      release: used => this.#release(used, key),
    })
    this.#all.add(server)
    return server
  }

  async #release(server: TemporaryServer, key: string | undefined): Promise<void> {
    if (key === undefined || (await server.exit())) return this.#remove(server)
    await server.wipe()
    this.#idle.push({key, server})
    const oldest = this.#idle.length > IDLE_MAX ? this.#idle.shift() : undefined
    if (oldest) await this.#remove(oldest.server)
  }

  async #remove(server: TemporaryServer): Promise<void> {
    if (this.#all.delete(server)) await server.remove()
  }
}
