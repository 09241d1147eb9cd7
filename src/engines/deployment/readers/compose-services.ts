// Resolves the services of a Compose file: `include`, `extends`, `env_file` and variables.
import {FileProblem} from '../problem.ts'
import type {Settings} from '../reader.ts'
import type {Source, Variables} from '../source.ts'
import {interpolate, parseEnvFile, placeholder} from '../variables.ts'
import {YamlValue} from '../yaml.ts'

const EXTENDS_DEPTH_MAX = 10

/** One definition of a service. Its paths are relative to its own file. */
interface Layer {
  source: Source
  value: YamlValue
}

export interface Mount {
  source: Source
  from: string
  target: string
}

/** In the first version of the format, the services are at the top level. */
export function definitionsIn({documents}: Source): YamlValue | undefined {
  const hasServices = (parent: YamlValue, marks: string[]): boolean =>
    parent.keys.some(name => marks.every(mark => parent.at(name, mark).isSet))
  const root = documents.find(document => document.isSet)
  if (!root || root.at('kind').isSet) return undefined
  const services = root.at('services')
  const isCurrent = ['image', 'build', 'extends', 'environment'].some(mark => hasServices(services, [mark]))
  if (isCurrent || root.at('include').isSet) return services
  return hasServices(root, ['image', 'environment']) ? root : undefined
}

export function servicesOf(source: Source, outer: Variables = source.env): Service[] {
  const variables = {...(source.has('.env') && parseEnvFile(source.open('.env'))), ...outer}
  const included = source.documents
    .flatMap(root => root.at('include').items)
    .flatMap(entry => (entry.text ? entry : entry.at('path').items))
    .flatMap(({text = ''}) => servicesOf(source.open(interpolate(text, variables)), variables))
  const own = definitionsIn(source)?.keys.map(name => new Service(name, layersOf(source, name), variables)) ?? []
  return [...included, ...own]
}

function layersOf(source: Source, name: string, depth = 0): Layer[] {
  const value = definitionsIn(source)?.at(name)
  if (!value || (depth > 0 && !value.isSet)) throw new FileProblem(`${source.path} has no service ${name} to extend.`)
  if (depth > EXTENDS_DEPTH_MAX) throw new FileProblem(`the service ${name} extends itself.`)
  const base = value.at('extends').text ?? value.at('extends', 'service').text
  const file = value.at('extends', 'file').text
  return [...(base ? layersOf(file ? source.open(file) : source, base, depth + 1) : []), {source, value}]
}

export class Service {
  readonly name: string
  readonly #layers: Layer[]
  readonly #variables: Variables

  constructor(name: string, layers: Layer[], variables: Variables) {
    this.name = name
    this.#layers = layers
    this.#variables = variables
  }

  get image(): string {
    return this.#words('image').join('')
  }

  /** The entrypoint and the command, if the service replaces those of its image. */
  get command(): string {
    return [...this.#words('entrypoint'), ...this.#words('command')].join(' ')
  }

  get count(): number {
    const [replicas] = [...this.#words('deploy', 'replicas'), ...this.#words('scale')]
    return new YamlValue(replicas, `the number of replicas of ${this.name}`).count ?? 1
  }

  /** Would `docker compose up` start it? */
  get isEnabled(): boolean {
    const profiles = this.#words('profiles')
    return profiles.length === 0 || profiles.some(one => this.#variables.COMPOSE_PROFILES?.split(',').includes(one))
  }

  /** Is the environment written as a list of NAME=VALUE? */
  get listsVariables(): boolean {
    return this.#words('environment').length > 0
  }

  /** Volumes and configs. */
  get mounts(): Mount[] {
    return this.#layers.flatMap(({source, value}) =>
      [...value.at('volumes').items, ...value.at('configs').items].map(mount => {
        const long = [mount.at('source'), mount.at('target')].map(part => this.#text(part))
        const [from, target = from] = mount.text ? this.#text(mount).split(':') : long
        return {source, from: source.documents[0].at('configs', from, 'file').text ?? from, target}
      }),
    )
  }

  /** `skipMissing` is for services that may not be brokers, whose env files need not be present. */
  environment({skipMissing = false} = {}): Settings {
    const fromFiles = this.#layers.flatMap(({source, value}) =>
      value.at('env_file').items.map(entry => {
        const path = this.#text(entry.text ? entry : entry.at('path'))
        const isOptional = skipMissing || entry.at('required').flag === false
        return isOptional && !source.has(path) ? {} : parseEnvFile(source.open(path), this.#variables)
      }),
    )
    return Object.assign({}, ...fromFiles, ...this.#layers.map(({value}) => this.#inline(value.at('environment'))))
  }

  /** A name without a value takes it from the shell. */
  #inline(environment: YamlValue): Settings {
    const pairs = [
      ...environment.keys.map(name => [name, environment.at(name).text] as const),
      ...environment.items.map(({text = ''}) => text.split(/=(.*)/s)),
    ]
    return Object.fromEntries(
      pairs.map(([name, value]) => [name, interpolate(value ?? placeholder(name), this.#variables)]),
    )
  }

  #words(key: string, ...deeper: string[]): string[] {
    const values = this.#layers.map(({value}) => value.at(key, ...deeper))
    return values.findLast(value => value.isSet)?.items.map(item => this.#text(item)) ?? []
  }

  #text({text = ''}: YamlValue): string {
    return interpolate(text, this.#variables)
  }
}
