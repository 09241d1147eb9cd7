// Reduces a Compose project to what can change a broker, once by chronik's reader and once by Compose itself.
import {mkdirSync, readFileSync, rmSync, writeFileSync} from 'node:fs'
import {homedir} from 'node:os'
import {dirname, join, resolve} from 'node:path'
import {execa} from 'execa'
import type {Repeats} from '../../../../src/engines/deployment/compose/merge.ts'
import {Project} from '../../../../src/engines/deployment/compose/project.ts'
import {textAt} from '../../../../src/engines/deployment/compose/tree.ts'
import {FileProblem} from '../../../../src/engines/deployment/problem.ts'
import {Source} from '../../../../src/engines/deployment/source.ts'
import {withBlanks} from '../../../../src/engines/deployment/variables.ts'
import {tempDir} from '../../../helpers/temp-dir.ts'

export interface Example {
  /** The first is passed to chronik. Compose is run in its directory, and finds it by itself. */
  files: Record<string, string>
  env?: Record<string, string>
}

interface ServiceFacts {
  image: string
  command: string
  count: number
  /** `NAME=VALUE` */
  environment: string[]
  /** `TYPE SOURCE TARGET`, with the file or the content of a config or secret as its source. */
  mounts: string[]
  volumesFrom: string[]
}

export type Answer = 'refused' | Record<string, Partial<ServiceFacts>>

/** Writes the example's files, and removes them afterwards. */
export async function withFiles<T>({files}: Example, use: (path: string) => T | Promise<T>): Promise<T> {
  const parent = tempDir()
  const dir = join(parent, 'shop')
  try {
    for (const [name, text] of Object.entries(files)) {
      mkdirSync(dirname(join(dir, name)), {recursive: true})
      writeFileSync(join(dir, name), text)
    }
    return await use(join(dir, Object.keys(files)[0]))
  } finally {
    rmSync(parent, {recursive: true})
  }
}

export function chronikAnswer(path: string, env: Example['env'] = {}, repeats?: Repeats): Answer {
  try {
    const {services, model, variables} = new Project(new Source({path, bytes: readFileSync(path)}, env), repeats)
    const sourceOf = (type: string, name = ''): string => {
      const field = (key: string): string | undefined => textAt(model, `${type}s`, name, key)
      const file = type === 'bind' ? name : field('file')
      if (file?.startsWith('C:')) return file
      if (file !== undefined) return resolve(dirname(path), withBlanks(file).replace(/^~/, homedir()))
      return withBlanks(field('content') ?? variables[field('environment') ?? ''] ?? name)
    }
    const facts = services
      .filter(service => service.isEnabled)
      .map((service): [string, ServiceFacts] => [
        service.name,
        {
          image: withBlanks(service.image),
          command: withBlanks(service.command),
          count: service.count,
          environment: pairsOf(service.environment()).map(withBlanks),
          mounts: service.mounts.map(({type, source, target}) => `${type} ${sourceOf(type, source)} ${target}`),
          volumesFrom: service.volumesFrom,
        },
      ])
    return comparable(facts, path)
  } catch (error) {
    if (error instanceof FileProblem) return 'refused'
    throw error
  }
}

/** The program's path and first arguments, if Compose is installed. `config` needs no daemon. */
export async function findCompose(): Promise<string[] | undefined> {
  for (const [program, ...words] of [['docker-compose'], ['docker', 'compose']]) {
    const {stdout} = await execa(program, [...words, 'config', '--help'], {reject: false})
    if (stdout?.includes('--format')) return [program, ...words]
  }
  return undefined
}

type Definitions = Record<string, {file?: string; content?: string; environment?: string}>
type Entry = {type?: string; source?: string; target?: string}
interface Config {
  configs?: Definitions
  secrets?: Definitions
  services: Record<
    string,
    Partial<Record<'volumes' | 'configs' | 'secrets', Entry[]>> &
      Partial<Record<'entrypoint' | 'command' | 'tmpfs' | 'volumes_from', string[]>> & {
        image?: string
        scale?: number
        deploy?: {replicas?: number}
        environment?: Record<string, string | null>
      }
  >
}

export async function composeAnswer(compose: string[], path: string, env: Example['env'] = {}, ...flags: string[]) {
  const {failed, stdout, stderr} = await execa(compose[0], [...compose.slice(1), ...flags, 'config', '--format=json'], {
    cwd: dirname(path),
    env: {PATH: process.env.PATH, HOME: homedir(), ...env},
    extendEnv: false,
    reject: false,
  })
  if (failed) return {answer: 'refused' as Answer, stderr}
  // The output is a Compose file again, so its dollar signs are doubled.
  const config = JSON.parse(stdout.replaceAll('$$', () => '$')) as Config
  const files = (type: 'config' | 'secret', dir: string, entries: Entry[] = []): string[] =>
    entries.map(({source = '', target = source}) => {
      const {file, content, environment = ''} = config[`${type}s`]?.[source] ?? {}
      return `${type} ${file ?? content ?? env[environment] ?? source} ${resolve(dir, target)}`
    })
  const facts = Object.entries(config.services).map(([name, service]): [string, ServiceFacts] => [
    name,
    {
      image: service.image ?? '',
      command: [...(service.entrypoint ?? []), ...(service.command ?? [])].join(' '),
      count: service.scale ?? service.deploy?.replicas ?? 1,
      environment: pairsOf(service.environment ?? {}),
      mounts: [
        ...(service.volumes ?? []).map(({type, source = '', target}) => `${type} ${source} ${target}`),
        ...(service.tmpfs ?? []).map(entry => `tmpfs  ${entry.split(':')[0]}`),
        ...files('config', '/', service.configs),
        ...files('secret', '/run/secrets', service.secrets),
      ],
      volumesFrom: service.volumes_from ?? [],
    },
  ])
  return {answer: comparable(facts, path), stderr}
}

function pairsOf(environment: Record<string, string | null>): string[] {
  return Object.entries(environment).flatMap(([name, value]) => (value === null ? [] : `${name}=${value}`))
}

/** Without empty fields, the machine's paths, and the quotes that Compose removes when it splits a command. */
function comparable(services: Array<[string, ServiceFacts]>, path: string): Answer {
  const portable = (mount: string): string =>
    mount
      .replace(dirname(path), '.')
      .replace(dirname(dirname(path)), '..')
      .replace(` ${homedir()}`, ' ~')
      .replace(/(?<=\w)\/(?= |$)/g, '')
  const reduced = services.map(([name, facts]) => {
    const fields = Object.entries({
      ...facts,
      command: facts.command
        .replace(/["'\\]/g, '')
        .replace(/\s+/g, ' ')
        .trim(),
      environment: facts.environment.sort(),
      mounts: [...new Set(facts.mounts.map(portable))].sort(),
    })
    return [name, Object.fromEntries(fields.filter(([, value]) => typeof value === 'number' || value.length > 0))]
  })
  return Object.fromEntries(reduced.sort())
}
