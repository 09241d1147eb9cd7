// Chooses the files, variables and profiles that `docker compose up` would use in the directory of the user's file.
import {basename, delimiter, dirname, resolve} from 'node:path'
import {FileProblem} from '../problem.ts'
import type {Source, Variables} from '../source.ts'
import {withBlanks} from '../variables.ts'
import {DocumentReader} from './documents.ts'
import {Loader, variablesOf} from './loader.ts'
import type {Repeats} from './merge.ts'
import {Service, type ServiceContext} from './service.ts'
import {type Mapping, mappingAt, textAt} from './tree.ts'

/** In the order in which Compose looks for them. */
const DEFAULT_FILES = ['compose.yaml', 'compose.yml', 'docker-compose.yml', 'docker-compose.yaml']
const OVERRIDE_FILES = ['compose', 'docker-compose'].flatMap(stem => [`${stem}.override.yml`, `${stem}.override.yaml`])

/** An override needs no service of its own, so any of these keys identifies it. */
const TOP_LEVEL_KEYS = ['services', 'include', 'volumes', 'networks', 'configs', 'secrets', 'name', 'version']

export class Project implements ServiceContext {
  readonly files: readonly Source[]
  readonly variables: Variables
  readonly model: Mapping
  readonly services: readonly Service[]

  constructor(source: Source, repeats: Repeats = 'skipped') {
    const own = environmentOf(source)
    this.files = namedFiles(source) ?? listedFiles(source, own) ?? defaultFiles(source)
    const [first] = this.files
    const variables = first === source ? own : environmentOf(first)
    this.variables = {...variables, COMPOSE_PROJECT_NAME: variables.COMPOSE_PROJECT_NAME || this.#name(variables)}
    this.model = new Loader(first, repeats).load(this.files, {dir: '.', variables: this.variables, parents: []})
    this.services = [...mappingAt(this.model, 'services').keys()].map(name => new Service(name, this))
  }

  #name(variables: Variables): string {
    const reader = new DocumentReader()
    const names = this.files.flatMap(file => reader.read(file, variables)).map(({model}) => textAt(model, 'name'))
    const name = withBlanks(names.findLast(Boolean) ?? '') || basename(dirname(resolve(this.files[0].path)))
    return name.toLowerCase().replace(/^[^a-z\d]+|[^\w-]/g, '')
  }
}

function environmentOf(source: Source): Variables {
  const {COMPOSE_ENV_FILES: named, COMPOSE_DISABLE_ENV_FILE: disabled = ''} = source.env
  const usual = source.has('.env') && !/^(1|t|true)$/i.test(disabled) ? ['.env'] : []
  const paths = named ? named.split(',').map(path => (source.has(path) ? path : resolve(path))) : usual
  return variablesOf(source, paths, source.env)
}

/** Those of a repeated `--config`. As with `docker compose -f`, no other file is added to them. */
function namedFiles(source: Source): Source[] | undefined {
  const other = source.overrides.find(file => !isOverride(file))
  if (other) throw new FileProblem(`${other.path} is no Compose file, so it cannot be merged with this one.`)
  return source.overrides.length > 0 ? [source, ...source.overrides] : undefined
}

function isOverride(file: Source): boolean {
  try {
    return file.documents.some(root => TOP_LEVEL_KEYS.some(key => root.keys.includes(key)))
  } catch (error) {
    throw error instanceof FileProblem ? new FileProblem(`in ${file.path}, ${error.message}`) : error
  }
}

/** Those of COMPOSE_FILE, if the user's file is among them. They are relative to it, or to the working directory. */
function listedFiles(source: Source, variables: Variables): Source[] | undefined {
  const listed = variables.COMPOSE_FILE?.split(variables.COMPOSE_PATH_SEPARATOR || delimiter) ?? []
  return [listed, listed.map(path => resolve(path))]
    .find(paths => paths.some(path => resolve(source.locate(path)) === resolve(source.path)))
    ?.map(path => source.openOnce(path))
}

/** Compose adds an override file only to the file that it finds by itself. */
function defaultFiles(source: Source): Source[] {
  const isDefault = DEFAULT_FILES.find(name => source.has(name)) === basename(source.path)
  const override = isDefault ? OVERRIDE_FILES.find(name => source.has(name)) : undefined
  return override ? [source, source.openOnce(override)] : [source]
}
