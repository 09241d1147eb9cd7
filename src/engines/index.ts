// Finds the engine that a user names or a cluster runs.

import {existsSync, realpathSync} from 'node:fs'
import {resolve} from 'node:path'
import type {EngineContract, EngineFile, EngineName, EngineOptions, EnginePorts} from '../base/contracts/engine.ts'
import {ALL_VOTE_MAX} from '../base/contracts/first-members.ts'
import {ChronikError, EXIT, UsageError} from '../base/errors.ts'
import {oneLine} from '../base/one-line.ts'
import {shellWord} from '../base/shell-word.ts'
import {callsDuringFaults} from '../workloads/generated/selection.ts'
import {attachedContract} from './attached/contract.ts'
import {ENGINES, embedded} from './built-in.ts'
import {generatedCallsOf} from './defined/generated-calls.ts'
import type {Availability, Engine} from './engine.ts'
import {withoutSettings} from './setting-names.ts'

export {ENGINES}
export const ENGINE_NAMES: readonly EngineName[] = ENGINES.map(e => e.name)
export const DEFAULT_ENGINE: EngineName = embedded.name
/** The engine name of a cluster that chronik did not start. */
export const ATTACHED = 'attached'

/** A cluster's specification, its snapshot, or a request for a new cluster. */
export interface EngineRef {
  /** Absent: the default. */
  engine?: EngineName
  engineOptions?: EngineOptions
  engineFile?: EngineFile
  attached?: {runs?: EngineName}
}

function fileOf(ref: EngineRef): EngineFile | undefined {
  return ref.engineFile ?? ref.engineOptions?.file
}

function builtIn(name = DEFAULT_ENGINE): Engine {
  const found = ENGINES.find(e => e.name === name)
  if (found) return found
  const message = `Unknown engine "${oneLine(name)}". Use ${ENGINE_NAMES.join(', ')}, or a file such as ./mine.ts.`
  throw new ChronikError('CHRONIK_NO_ENGINE', EXIT.usage, message, {next: 'chronik engine ls'})
}

/** Never loads an engine file. The contract of an attached cluster depends on what its nodes run. */
export function contractOf(ref: EngineRef): EngineContract {
  if (ref.engine === ATTACHED) return attachedContract((ref.attached ?? ref.engineOptions?.attached)?.runs)
  return (fileOf(ref) ?? builtIn(ref.engine)).contract
}

export function enginePorts(ref: EngineRef): EnginePorts {
  return (fileOf(ref) ?? builtIn(ref.engine)).ports
}

export function maxNodesOf(ref: EngineRef): number {
  return contractOf(ref).maxNodes ?? ALL_VOTE_MAX
}

const loaded = new Map<string, Promise<Engine>>()

function load(path: string): Promise<Engine> {
  const engine = loaded.get(path) ?? import('./defined/load.ts').then(module => module.loadEngineFile(path))
  loaded.set(path, engine)
  engine.catch(() => loaded.delete(path))
  return engine
}

/** The engine of a cluster that chronik starts. Runs its engine file, if it has one. */
export async function engineOf(ref: EngineRef): Promise<Engine> {
  const file = fileOf(ref)
  return file ? load(file.path) : builtIn(ref.engine)
}

export const OPTION_FLAGS = {binary: '--binary', kafkaHome: '--kafka-home', properties: '--set'} as const
export type UserOptions = Pick<EngineOptions, keyof typeof OPTION_FLAGS>

export function accepts(
  {definition}: Engine,
  option: keyof UserOptions | 'release' | 'security' | 'settings',
): boolean {
  return definition.accepts?.includes(option) ?? false
}

export function notAccepted(option: keyof UserOptions | 'security'): UsageError {
  const names = ENGINES.filter(engine => accepts(engine, option)).map(engine => engine.name)
  const flag = {...OPTION_FLAGS, security: '--security'}[option]
  return new UsageError(`${flag} is for --engine ${names.join(', ')}, or an engine file that accepts '${option}'.`)
}

const ENGINE_FILE = /\.(ts|mts|js|mjs)$/

/** Splits `kafka@3.9.1`. The path of an engine file may contain an @ of its own. */
function splitRelease(typed: string): {word: string; release?: string} {
  const at = typed.lastIndexOf('@')
  if (at <= 0 || ENGINE_FILE.test(typed)) return {word: typed}
  const release = /^v?(\d[\w.+-]{0,60})$/.exec(typed.slice(at + 1))?.[1]
  if (!release) throw new UsageError(`${oneLine(typed)}: expected a version after the @, as in kafka@3.9.1.`)
  return {word: typed.slice(0, at), release}
}

/** The value of `--engine` that selects this engine and release. */
export function engineWord({engine = DEFAULT_ENGINE, engineOptions}: EngineRef): string {
  return withRelease(engineOptions?.file?.path ?? engine, engineOptions?.release)
}

/** Creates a cluster of the same engine whose file operations are intercepted. */
export function lossyClusterCommand(ref: EngineRef): string {
  return `chronik cluster up -c lossy --engine ${shellWord(engineWord(ref))} --disk lossy`
}

export function withRelease(name: string, release: string | undefined): string {
  return release ? `${name}@${release}` : name
}

/** The release that a cluster runs, if its engine can tell. */
export async function releaseOf(ref: EngineRef): Promise<string | undefined> {
  if (ref.engine === ATTACHED) return undefined
  const options = ref.engineOptions ?? {}
  return (await (await engineOf(ref)).definition.release?.(options)) ?? options.release
}

/** The values that a search may give to each broker setting. The user's own settings are left out. */
export async function variedSettingsOf(ref: EngineRef): Promise<Record<string, readonly string[]>> {
  if (ref.engine === ATTACHED) return {}
  const engine = await engineOf(ref)
  if (!accepts(engine, 'properties')) return {}
  const options = ref.engineOptions ?? {}
  const {maintenanceSettings = {}, variedSettings} = engine.definition
  const single = Object.entries(maintenanceSettings).map(([name, value]) => [name, [value]] as const)
  return withoutSettings((await variedSettings?.(options)) ?? Object.fromEntries(single), options.properties)
}

/** The calls that a mix may give to the workload `generated-calls`. */
export async function generatedCallNamesOf(ref: EngineRef): Promise<string[]> {
  if (!contractOf(ref).hasGeneratedCalls) return []
  const generated = await generatedCallsOf((await engineOf(ref)).definition, ref.engineOptions)
  const all = typeof generated.calls === 'function' ? (generated.expectedCalls ?? []) : generated.calls
  return callsDuringFaults(all, generated).flatMap(({name, weight}) => (weight === 0 ? [] : name))
}

/** The engine for `NAME[@VERSION]` or an engine file, with the options to store. It need not be installed. */
export async function resolveEngine(
  typed: string = DEFAULT_ENGINE,
  given: UserOptions = {},
): Promise<{engine: Engine; options: EngineOptions}> {
  const {word, release} = splitRelease(typed)
  const isFile = ENGINE_FILE.test(word)
  const path = isFile && existsSync(word) ? realpathSync(word) : resolve(word)
  const engine = isFile ? await load(path) : builtIn(word)
  const options: EngineOptions = {...engine.definition.defaults?.(process.env)}
  for (const option of Object.keys(OPTION_FLAGS) as Array<keyof UserOptions>)
    if (given[option] !== undefined && !accepts(engine, option)) throw notAccepted(option)
  if (release && !accepts(engine, 'release')) throw new UsageError(`${engine.name} has no releases: omit @${release}.`)
  if (release) options.release = release
  for (const option of ['binary', 'kafkaHome'] as const) {
    if (release && given[option]) throw new UsageError(`Use either @${release} or ${OPTION_FLAGS[option]}.`)
    // A release replaces a location from the environment.
    const value = release ? undefined : (given[option] ?? options[option])
    options[option] = value ? resolve(value) : undefined
  }
  if (given.properties) options.properties = {...options.properties, ...given.properties}
  if (isFile) options.file = {path, contract: engine.contract, ports: engine.ports}
  return {engine, options}
}

/** The same for a new cluster: throws if the engine is not installed. */
export async function chooseEngine(
  word: string,
  given: UserOptions = {},
): Promise<{engine: EngineName; engineOptions: EngineOptions}> {
  const {engine, options} = await resolveEngine(word, given)
  const {available, missing, next} = await engine.availability(options)
  if (!available) throw new ChronikError('CHRONIK_ENGINE_MISSING', EXIT.environment, oneLine(missing), {next})
  return {engine: engine.name, engineOptions: options}
}

/** Which built-in engines are installed, in the order of `ENGINES`. */
export function builtInAvailability(): Promise<Availability[]> {
  return Promise.all(ENGINES.map(async engine => engine.availability((await resolveEngine(engine.name)).options)))
}
