import {type Environment, parseEnvFile, parseRawEnvFile, withValues} from '../dotenv.ts'
import {FileProblem} from '../problem.ts'
import type {Source, Variables} from '../source.ts'
import {fullyKnown, withBlanks} from '../variables.ts'
import {KEYS, refusedKey} from './keys.ts'
import {hostPath} from './long-form.ts'
import {assignments} from './merge.ts'
import {at, flagAt, listAt, type Mapping, mappingAt, type Tree, textAt, textsAt} from './tree.ts'

export interface Mount {
  /** `config`, `secret`, or a type of volume, such as `bind`. */
  type: string
  /** A path on the host, or the name of a definition. Absent for a tmpfs or an anonymous volume. */
  source?: string
  target: string
  isReadOnly?: boolean
}

/** The project of a service. */
export interface ServiceContext {
  /** In the order in which they are merged. Paths in the model are relative to the first. */
  readonly files: readonly Source[]
  readonly variables: Variables
  readonly model: Mapping
  /** Includes those of inactive profiles. */
  readonly services: readonly Service[]
}

/** One service of a merged project. Its texts may depend on variables without a value (`variables.ts`). */
export class Service {
  readonly name: string
  readonly project: ServiceContext
  readonly #definition: Mapping

  constructor(name: string, project: ServiceContext) {
    this.name = name
    this.project = project
    this.#definition = mappingAt(project.model, 'services', name)
  }

  get image(): string {
    return textAt(this.#definition, 'image') ?? ''
  }

  /** The entrypoint and the command, if the service replaces those of its image. */
  get command(): string {
    return [...textsAt(this.#definition, 'entrypoint'), ...textsAt(this.#definition, 'command')].join(' ').trim()
  }

  get isBuilt(): boolean {
    return (at(this.#definition, 'build') ?? null) !== null
  }

  get workingDir(): string | undefined {
    return textAt(this.#definition, 'working_dir')
  }

  /** `build, which …`, if it has a key whose effect chronik does not implement. */
  get refusedKey(): string | undefined {
    const mode = textAt(this.#definition, 'deploy', 'mode') ?? 'replicated'
    if (mode !== 'replicated') return `deploy.mode: ${mode}, which leaves the number of containers to the swarm`
    return refusedKey(this.#definition, KEYS.service)
  }

  get count(): number {
    const counts = [['scale'], ['deploy', 'replicas']].flatMap(keys => {
      const value = at(this.#definition, ...keys) ?? null
      const where = `services.${this.name}.${keys.join('.')}`
      if (value === null) return []
      if (typeof value === 'string' && /^\d+$/.test(fullyKnown(value, where))) return Number(value)
      throw new FileProblem(`${where} must be a whole number.`)
    })
    if (new Set(counts).size > 1) throw new FileProblem(`scale and deploy.replicas of ${this.name} differ. Keep one.`)
    return counts[0] ?? 1
  }

  get profiles(): string[] {
    return textsAt(this.#definition, 'profiles')
  }

  /** Would `docker compose up` start it? */
  get isEnabled(): boolean {
    const active = (this.project.variables.COMPOSE_PROFILES ?? '').split(',').map(profile => profile.trim())
    const isActive = (profile: string): boolean => active.includes('*') || active.includes(withBlanks(profile))
    return this.profiles.length === 0 || this.profiles.some(isActive)
  }

  /** Is the environment written as a list of NAME=VALUE? A merged one is a list in any case. */
  get listsVariables(): boolean {
    return Array.isArray(at(this.#definition, 'environment'))
  }

  /** Without those of `volumes_from`. */
  get mounts(): Mount[] {
    const entries = (key: string, type?: string): Mount[] =>
      listAt(this.#definition, key).map(entry => ({
        type: type ?? textAt(entry, 'type') ?? '',
        source: textAt(entry, 'source'),
        target: textAt(entry, 'target') ?? '',
        isReadOnly: type !== undefined || flagAt(entry, 'read_only'),
      }))
    const inMemory = textsAt(this.#definition, 'tmpfs').map(entry => ({type: 'tmpfs', target: entry.split(':')[0]}))
    return [...entries('volumes'), ...inMemory, ...entries('configs', 'config'), ...entries('secrets', 'secret')]
  }

  /** Entries of the form `SERVICE[:MODE]` or `container:NAME[:MODE]`. */
  get volumesFrom(): string[] {
    return textsAt(this.#definition, 'volumes_from')
  }

  /** `skipMissing` is for services that may not be brokers, whose env files need not be present. */
  environment({skipMissing = false} = {}): Environment {
    const {variables} = this.project
    const pairs = assignments(at(this.#definition, 'environment')).map(entry => entry.split(/=(.*)/s))
    const inline: Environment = Object.fromEntries(
      pairs.map(([name, value]) => [withBlanks(name), value ?? variables[name] ?? null]),
    )
    const fromFiles: Environment = {}
    const outer = {...withValues(inline), ...variables}
    for (const entry of listAt(this.#definition, 'env_file')) {
      const found = this.#envFile(entry, skipMissing, outer, fromFiles)
      for (const [name, value] of Object.entries(found)) fromFiles[name] = value ?? fromFiles[name] ?? null
    }
    return {...fromFiles, ...inline}
  }

  #envFile(entry: Tree, skipMissing: boolean, outer: Variables, earlier: Environment): Environment {
    const [root] = this.project.files
    const where = `services.${this.name}.env_file`
    const given = hostPath('.', textAt(entry, 'path') ?? '')
    const path = skipMissing ? withBlanks(given) : fullyKnown(given, where)
    if (path === '/dev/null' || ((skipMissing || flagAt(entry, 'required') === false) && !root.has(path))) return {}
    const format = textAt(entry, 'format')
    if (format === 'raw') return parseRawEnvFile(root.openOnce(path), outer)
    if (format) throw new FileProblem(`${where} has the unknown format ${format}.`)
    return parseEnvFile(root.openOnce(path), outer, earlier)
  }
}
