import {existsSync, readdirSync, readFileSync} from 'node:fs'
import {dirname, join, relative} from 'node:path'
import {fileURLToPath} from 'node:url'
import {describe, expect, it} from 'vitest'

const root = dirname(dirname(fileURLToPath(import.meta.url)))

const list = (names: string) => names.split(' ')
const COMMAND_LINE = list(
  'formats io contracts client inspect crash/tracer crash judge engines faults supervisor replica-logs app workload evidence report lab crash/subjects runner explore tui',
)

/**
 * What each module may import besides `base`. A module may list only modules that come before it, so no two depend on
 * each other. docs/internals/architecture.md says what each is for.
 */
const MODULES: Record<string, readonly string[]> = {
  base: [],
  formats: [],
  contracts: [],
  io: list('contracts'),
  client: list('formats io'),
  inspect: list('formats io'),
  'crash/tracer': list('contracts io'),
  'source-lines': list('crash/tracer contracts io'),
  judge: list('inspect contracts'),
  crash: list('judge source-lines crash/tracer io contracts'),
  restart: list('judge io contracts'),
  workload: list('client judge contracts formats io'),
  engines: list('workload crash/tracer inspect client contracts io formats'),
  faults: list('crash crash/tracer contracts formats io'),
  supervisor: list('faults engines crash crash/tracer inspect client contracts io formats'),
  'replica-logs': list('supervisor engines inspect contracts io formats'),
  app: list('faults workload judge client io formats'),
  evidence: list('replica-logs faults supervisor engines inspect judge contracts io formats'),
  report: list('evidence replica-logs engines crash inspect judge contracts io'),
  lab: list(
    'report evidence app workload faults supervisor engines restart crash crash/tracer inspect judge client contracts io formats',
  ),
  'crash/subjects': list(
    'lab report evidence workload faults supervisor engines restart crash crash/tracer inspect judge client contracts io formats',
  ),
  runner: list(
    'crash/subjects lab report evidence app workload faults supervisor engines restart crash crash/tracer inspect judge client contracts io formats',
  ),
  explore: list('runner lab report evidence workload faults supervisor engines judge contracts io'),
  library: list('faults supervisor engines client contracts io'),
  tui: list('replica-logs faults supervisor runner report judge contracts'),

  'embedded/formats': list('formats'),
  'embedded/io': list('io'),
  'embedded/raft': list('formats'),
  'embedded/wal': list('formats io contracts embedded/formats embedded/io embedded/raft'),
  'embedded/broker': list('formats io contracts embedded/formats embedded/io embedded/raft embedded/wal'),
  'embedded/plants': list('formats io embedded/formats embedded/io embedded/raft embedded/wal embedded/broker'),
  'embedded/sim': [
    ...list('workload client inspect judge io contracts formats'),
    ...list('embedded/formats embedded/io embedded/raft embedded/wal embedded/broker embedded/plants'),
  ],

  cli: [...COMMAND_LINE, 'embedded/sim'],
  commands: ['cli', ...COMMAND_LINE, 'embedded/sim'],
  programs: ['*'],
}

/** Imports that are limited to a part of a module. */
const PARTIAL_IMPORTS: ReadonlyArray<{from: string; into: string; only: RegExp}> = [
  {from: 'io', into: 'contracts', only: /^src\/contracts\/(power-loss|source-lines)\.ts$/},
  {from: 'judge', into: 'inspect', only: /^src\/inspect\/reading\.ts$/},
  {from: 'crash', into: 'judge', only: /^src\/judge\/(accepted-findings|conclusion|open-work|verdict|words)\.ts$/},
  {from: 'workload', into: 'engines', only: /^src\/engines\/within\.ts$/},
  {from: 'supervisor', into: 'formats', only: /^src\/formats\/kafka\/request-header\.ts$/},
  {from: 'faults', into: 'formats', only: /^src\/formats\/kafka\//},
  {from: 'tui', into: 'supervisor', only: /^src\/supervisor\/client\.ts$/},
  {from: 'embedded/wal', into: 'embedded/raft', only: /^src\/embedded\/raft\/types\.ts$/},
  {from: 'embedded/wal', into: 'contracts', only: /^src\/contracts\/node-state\.ts$/},
]

/**
 * These show or damage Kafka's files in more detail than an engine's `disk` function gives, so they call Kafka's reader.
 * They recognise the format by the files, and not by the name of the engine.
 */
const READERS_OF_KAFKA_FILES = [
  'src/cli/wal/kafka/',
  'src/cli/wal/inspect-command.ts',
  'src/cli/dashboard/log-items.ts',
  'src/cluster/replica-logs/read/',
  'src/run/imported-run.ts',
  'src/cluster/supervisor/faults/log-files.ts',
]
/** The parts of `inspect` that Kafka's reader shares with that of the WAL. */
const SHARED_BY_READERS = /^src\/inspect\/(batch-values|diff|entry-sums|file-window|reading|reread|scan)\.ts$/

/** Modules that run unchanged in production and under virtual time, and so do all I/O through `io`. */
const PURE = list('formats client judge embedded/formats embedded/raft embedded/wal embedded/broker embedded/plants')
/** The part of `workload` that the simulator runs. */
const PURE_WORKLOAD = /^src\/workload\/(conformance\/|recorder\.ts|recording-client\.ts)/
const ALLOWED_IN_PURE = new Set<string>(['node:buffer', 'node:zlib'])
const FORBIDDEN: ReadonlyArray<[string, RegExp]> = [
  ['a timer', /\b(setTimeout|setInterval|setImmediate|queueMicrotask)\s*\(/],
  ['process', /\bprocess\.(nextTick|hrtime|env|exit|on|stdout|stderr)\b/],
  ['Date', /\b(new\s+Date\b|Date\.(now|parse|UTC))/],
  ['performance', /\bperformance\.(now|timeOrigin)/],
  ['Math.random', /\bMath\.random\b/],
  ['a float transcendental', /\bMath\.(sin|cos|tan|exp|log|log2|log10|pow|sinh|cosh|tanh|atan|asin|acos)\b/],
  ['a race against time', /\bPromise\.(race|any)\s*\(/],
  ['for await', /\bfor\s+await\b/],
  ['localeCompare', /\.localeCompare\s*\(/],
  ['crypto', /\bcrypto\.(random|getRandom|subtle)/],
]

const files = sourceFiles(join(root, 'src'))
const imports = new Map(files.map(file => [file, importsOf(file)]))

describe('tidy', () => {
  it('sees the modules it is meant to judge', () => {
    expect(files.length).toBeGreaterThan(40)
    for (const module of [
      'base',
      'formats',
      'io',
      'contracts',
      'lab',
      'embedded/raft',
      'embedded/wal',
      'embedded/broker',
    ])
      expect(files.filter(f => f.startsWith(`src/${module}/`)).length, module).toBeGreaterThan(0)
  })

  it('modules import only what the table allows', () => {
    const broken: string[] = []
    for (const [file, targets] of imports) {
      const module = moduleOf(file)
      const allowed = MODULES[module]
      if (!allowed) broken.push(`${file} is in no module of the table`)
      else
        for (const target of targets) {
          if (!target.startsWith('src/')) continue
          const to = moduleOf(target)
          if (to === module || (to === 'base' && module !== 'base') || allowed.includes('*') || allowed.includes(to))
            continue
          broken.push(`${file} imports ${target}: ${module} may not import ${to}`)
        }
    }
    expect(broken).toEqual([])
  })

  it('no two modules may depend on each other', () => {
    const names = Object.keys(MODULES)
    const backwards = names.flatMap((name, at) =>
      MODULES[name].filter(used => used !== '*' && !names.slice(0, at).includes(used)).map(used => `${name} > ${used}`),
    )
    expect(backwards).toEqual([])
  })

  it('only the sim command and the programs import from src/broker', () => {
    const users = files.filter(file => !/^src\/(embedded|programs)\//.test(file))
    expect(users.filter(file => imports.get(file)?.some(target => target.startsWith('src/broker/')))).toEqual([
      'src/cli/render/sim-self-test.ts',
      'src/cli/commands/sim.ts',
    ])
  })

  it('some modules expose only a part to others', () => {
    const broken: string[] = []
    for (const {from, into, only} of PARTIAL_IMPORTS)
      for (const [file, targets] of imports)
        if (moduleOf(file) === from)
          for (const target of targets)
            if (moduleOf(target) === into && !only.test(target)) broken.push(`${file} imports ${target}`)
    expect(broken).toEqual([])
  })

  it('nobody imports a program, and programs are short', () => {
    const broken: string[] = []
    for (const [file, targets] of imports)
      for (const target of targets) {
        // What two programs share lies beside them.
        const shared = moduleOf(file) === 'programs' && target.startsWith('src/broker/programs/')
        if (moduleOf(target) === 'programs' && !shared) broken.push(`${file} imports ${target}`)
      }
    for (const file of files.filter(f => moduleOf(f) === 'programs')) {
      const lines = readFileSync(join(root, file), 'utf8').split('\n').length - 1
      if (lines >= 100) broken.push(`${file} has ${lines} lines`)
    }
    expect(broken).toEqual([])
  })

  it('only src/engines knows a particular engine', () => {
    const name = `'(embedded|kafka|chronik-server|nats|etcd|rabbitmq|attached)'`
    const engine = '(engine|runs)(\\.name)?'
    const branch = new RegExp(
      `\\b${engine}\\)? ([!=]==|\\?\\?|=) ${name}|\\bengine: ${name}|[!=]== '(embedded|chronik-server)'`,
    )
    const particular = /^src\/engines\/(embedded\.ts|built-in\.ts|kafka\/|chronik-server\/|nats\/|etcd\/|rabbitmq\/)/
    const outside = [...files, ...sourceFiles(join(root, 'labs'))].filter(file => moduleOf(file) !== 'engines')
    const readsKafkaFiles = (file: string, target: string) =>
      target.startsWith('src/engines/kafka/disk/') && READERS_OF_KAFKA_FILES.some(path => file.startsWith(path))
    const knows = (file: string, target: string) => particular.test(target) && !readsKafkaFiles(file, target)
    expect(outside.filter(file => imports.get(file)?.some(target => knows(file, target)))).toEqual([])
    const code = (file: string) => readFileSync(join(root, file), 'utf8').replace(/^\s*(\/\/|\/?\*).*/gm, '')
    expect(outside.filter(file => branch.test(code(file)))).toEqual([])
  })

  it.each([
    'kafka',
    'chronik-server',
    'rabbitmq',
    'nats',
    'etcd',
  ])('the engine %s reaches the supervisor through chronik/engine alone', name => {
    // The others are libraries, as a user's engine would have its own. Quirks are not public.
    const allowed = new RegExp(
      `^src/(engines/((api|go-program)\\.ts|remedies/|defined/(definition|contract)\\.ts|${name}/)|base/|client/|formats/|io/|contracts/lone-node\\.ts)`,
    )
    const used = files.filter(file => file.startsWith(`src/engines/${name}/`)).flatMap(file => imports.get(file) ?? [])
    expect(used).toContain('src/engines/api.ts')
    const isAllowed = (target: string) => allowed.test(target) || (name === 'kafka' && SHARED_BY_READERS.test(target))
    expect(used.filter(target => target.startsWith('src/') && !isAllowed(target))).toEqual([])
  })

  it('modules form no cycle', () => {
    expect(cycles(imports)).toEqual([])
  })

  it('the C modules form no cycle', () => {
    const includes = nativeIncludes()
    expect(includes.get('calls')).toContain('aio')
    expect(cycles(includes)).toEqual([])
  })

  it('modules that run under virtual time use only the io interfaces', () => {
    const broken: string[] = []
    for (const file of files.filter(f => PURE.includes(moduleOf(f)) || PURE_WORKLOAD.test(f))) {
      const code = withoutCommentsAndStrings(readFileSync(join(root, file), 'utf8'))
      for (const [what, pattern] of FORBIDDEN) {
        const hit = pattern.exec(code)
        if (hit) broken.push(`${file}:${code.slice(0, hit.index).split('\n').length} uses ${what}`)
      }
      for (const target of imports.get(file) ?? [])
        if (target.startsWith('node:') && !ALLOWED_IN_PURE.has(target)) broken.push(`${file} imports ${target}`)
      if (/^(export\s+)?let\s/m.test(code)) broken.push(`${file} keeps state at module level`)
    }
    expect(broken).toEqual([])
  })

  it('execa starts every process', () => {
    // It asks the system about processes in every command: execa would take longer to load than that takes.
    const asking = ['src/cluster/supervisor/processes/process-id.ts']
    // It starts hundreds of checks a second, and execa's streams and promises would cost more than a small one does.
    const frequent = ['src/search/crash/subjects/directory/traced-shell.ts', 'src/base/io/node/metadata.ts']
    // Every command loads them, and an engine's `env` and `disk` cannot wait for an import.
    const synchronous = ['src/engines/go-program.ts', 'src/engines/remedies/users.ts']
    const direct = files.filter(file => imports.get(file)?.includes('node:child_process'))
    expect(direct.sort()).toEqual([...synchronous, ...frequent, ...asking].sort())
  })

  it('built-in labs use nothing that a user of chronik/lab cannot', () => {
    const broken: string[] = []
    for (const file of sourceFiles(join(root, 'labs')))
      for (const target of importsOf(file))
        if (target !== 'chronik/lab' && !target.startsWith('labs/')) broken.push(`${file} imports ${target}`)
    expect(broken).toEqual([])
  })

  it('built-in labs use no deprecated name', () => {
    const api = ['src/lab/api.ts', 'src/lab/background.ts'].map(file => readFileSync(join(root, file), 'utf8')).join('')
    const declared = api.matchAll(/@deprecated[^/]*\/\s*(export \w+ |readonly )?(\w+)(\??)/g)
    const uses = [...declared].map(([, prefix, name, optional]) =>
      prefix?.startsWith('export') ? `\\b${name}\\b` : optional ? `\\b${name}:` : `\\.${name}\\b`,
    )
    expect(uses.length).toBeGreaterThan(15)
    const deprecated = new RegExp(uses.join('|'), 'g')
    const labs = readdirSync(join(root, 'labs'), {recursive: true, encoding: 'utf8'}).filter(file =>
      file.endsWith('.ts'),
    )
    const code = (file: string) =>
      readFileSync(join(root, 'labs', file), 'utf8').replace(/\/\/.*|\/\*[\s\S]*?\*\//g, '')
    expect(labs.flatMap(file => (code(file).match(deprecated) ?? []).map(use => `${file}: ${use}`))).toEqual([])
  })

  it('no file is longer than 750 lines', () => {
    expect(files.filter(f => readFileSync(join(root, f), 'utf8').split('\n').length > 750)).toEqual([])
  })

  it('comments keep to the 120 columns of the code', () => {
    // Tables may be wider.
    const prose = /^\s*(\/\/|\/?\*+) [^ |]/
    const long = files.flatMap(file =>
      readFileSync(join(root, file), 'utf8')
        .split('\n')
        .flatMap((line, at) => (line.length > 120 && prose.test(line) ? [`${file}:${at + 1}`] : [])),
    )
    expect(long).toEqual([])
  })

  it('every package of the lock runs on the oldest Node.js that is supported', () => {
    const lock = JSON.parse(readFileSync(join(root, 'package-lock.json'), 'utf8')) as {
      packages: Record<string, {engines?: {node?: string}; hasInstallScript?: boolean; dev?: boolean}>
    }
    // They say more than they need: @platformatic/kafka, whose they are, runs on 20.19.4, and so do they.
    // The NATS client's id generator uses only Web Crypto.
    const runsAllTheSame = [
      'node_modules/@platformatic/dynamic-buffer',
      'node_modules/@platformatic/wasm-utils',
      'node_modules/@nats-io/nuid',
    ]
    const tooNew = Object.entries(lock.packages).filter(([name, p]) => {
      if (runsAllTheSame.includes(name)) return false
      const range = p.engines?.node ?? ''
      return /^>=?\s*(2[1-9]|[3-9]\d)/.test(range) && !range.includes('||')
    })
    expect(tooNew.map(([name, p]) => `${name} needs ${p.engines?.node}`)).toEqual([])
  })
})

function sourceFiles(dir: string): string[] {
  if (!existsSync(dir)) return []
  return readdirSync(dir, {withFileTypes: true, recursive: true})
    .filter(e => e.isFile() && /\.tsx?$/.test(e.name))
    .map(e => relative(root, join(e.parentPath, e.name)))
    .filter(f => !f.includes('/generated/'))
    .sort()
}

function moduleOf(file: string): string {
  return file
    .split('/')
    .slice(1, /^src\/(embedded|crash\/(tracer|subjects))\//.test(file) ? 3 : 2)
    .join('/')
}

function importsOf(file: string): string[] {
  const code = readFileSync(join(root, file), 'utf8')
  const found: string[] = []
  for (const [, , specifier] of code.matchAll(
    /(?:^|\n)\s*(import|export(?! const))\b[^'"\n;]*?(?:\{[^}]*\}[^'"\n;]*?)?['"]([^'"\n]+)['"]/g,
  ))
    found.push(specifier)
  for (const [, specifier] of code.matchAll(/\bimport\(\s*['"]([^'"]+)['"]\s*\)/g)) found.push(specifier)
  return [...new Set(found.map(s => (s.startsWith('.') ? relative(root, join(root, dirname(file), s)) : s)))]
}

/** A module of `native` is a C file together with its header. It depends on each module that either of them includes. */
function nativeIncludes(): Map<string, string[]> {
  const graph = new Map<string, string[]>()
  for (const file of readdirSync(join(root, 'native')).filter(name => /\.[ch]$/.test(name))) {
    const module = file.slice(0, -2)
    const code = readFileSync(join(root, 'native', file), 'utf8')
    const included = [...code.matchAll(/^#include "(.+)\.h"/gm)].map(([, name]) => name)
    graph.set(module, [...(graph.get(module) ?? []), ...included])
  }
  return graph
}

function withoutCommentsAndStrings(code: string): string {
  return code.replace(/\/\*[\s\S]*?\*\/|\/\/[^\n]*|'(?:\\.|[^'\\\n])*'|"(?:\\.|[^"\\\n])*"/g, text =>
    text.replace(/[^\n]/g, ' '),
  )
}

/** Groups of files that import each other in a ring (Tarjan's strongly connected components). */
function cycles(graph: Map<string, string[]>): string[][] {
  const found: string[][] = []
  const index = new Map<string, number>()
  const low = new Map<string, number>()
  const stack: string[] = []
  const onStack = new Set<string>()
  const visit = (file: string): void => {
    index.set(file, index.size)
    low.set(file, index.get(file)!)
    stack.push(file)
    onStack.add(file)
    for (const target of graph.get(file) ?? []) {
      if (!graph.has(target)) continue
      if (!index.has(target)) {
        visit(target)
        low.set(file, Math.min(low.get(file)!, low.get(target)!))
      } else if (onStack.has(target)) low.set(file, Math.min(low.get(file)!, index.get(target)!))
    }
    if (low.get(file) !== index.get(file)) return
    const ring: string[] = []
    for (;;) {
      const member = stack.pop()!
      onStack.delete(member)
      ring.push(member)
      if (member === file) break
    }
    if (ring.length > 1) found.push(ring.sort())
  }
  for (const file of graph.keys()) if (!index.has(file)) visit(file)
  return found
}
