import {existsSync, readdirSync, readFileSync} from 'node:fs'
import {dirname, join, relative} from 'node:path'
import {fileURLToPath} from 'node:url'
import {describe, expect, it} from 'vitest'

const root = dirname(dirname(dirname(fileURLToPath(import.meta.url))))

const list = (names: string) => names.split(' ')

/** The folders of `src`, lowest first. Each imports only from those before it. docs/internals/architecture.md draws them. */
const FOLDERS = list('base protocol disk checks workloads engines cluster app lab search report run broker library cli')

/** `verify from` tells the engine of a directory by its files. */
const READERS_OF_KAFKA_FILES = ['src/run/imported-run.ts']
/** What Kafka's reader shares with that of the WAL. */
const SHARED_BY_READERS = /^src\/engines\/wal\/(diff|node|scan)\.ts$/

/** The embedded broker repairs its WAL with that format's reader, and simulates its own power loss. */
const USED_BY_EMBEDDED = /^src\/(engines\/wal|disk\/power-loss\/lossy)\//

/** Modules that run unchanged in production and under virtual time, and so do all I/O through `io`. */
const PURE =
  /^src\/(protocol|checks|broker\/(formats|raft|wal|server|plants)|workloads\/(conformance|recorder|recording-client))[/.]/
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
  it('src has the folders of the architecture page', () => {
    expect(readdirSync(join(root, 'src')).sort()).toEqual(FOLDERS.toSorted())
  })

  it('a folder imports only from lower folders', () => {
    const rank = (file: string) => FOLDERS.indexOf(folderOf(file))
    const upwards = [...imports].flatMap(([file, targets]) =>
      targets
        .filter(target => target.startsWith('src/') && rank(target) > rank(file))
        .map(target => `${file} imports ${target}`),
    )
    expect(upwards).toEqual([])
  })

  it('only src/engines knows a particular engine', () => {
    const name = `'(embedded|kafka|chronik-server|nats|etcd|rabbitmq|attached)'`
    const engine = '(engine|runs)(\\.name)?'
    const branch = new RegExp(
      `\\b${engine}\\)? ([!=]==|\\?\\?|=) ${name}|\\bengine: ${name}|[!=]== '(embedded|chronik-server)'`,
    )
    const particular = /^src\/engines\/(embedded\/|built-in\.ts|kafka\/|chronik-server\/|nats\/|etcd\/|rabbitmq\/)/
    // The simulator checks the embedded broker by the rules of its definition.
    const isInside = (file: string) => folderOf(file) === 'engines' || file.startsWith('src/broker/sim/')
    const outside = [...files, ...sourceFiles(join(root, 'labs'))].filter(file => !isInside(file))
    const readsKafkaFiles = (file: string, target: string) =>
      target.startsWith('src/engines/kafka/disk/') && READERS_OF_KAFKA_FILES.some(path => file.startsWith(path))
    const knows = (file: string, target: string) => particular.test(target) && !readsKafkaFiles(file, target)
    expect(outside.filter(file => imports.get(file)?.some(target => knows(file, target)))).toEqual([])
    const code = (file: string) => readFileSync(join(root, file), 'utf8').replace(/^\s*(\/\/|\/?\*).*/gm, '')
    expect(outside.filter(file => branch.test(code(file)))).toEqual([])
  })

  it('only its own folder names the embedded broker', () => {
    const allowed = [
      // Its definition, and the program itself.
      'src/engines/embedded/',
      'src/broker/',
      // The list of built-in engines, and the default.
      'src/engines/built-in.ts',
      'src/engines/index.ts',
      // They find out which engine has written a directory, or runs at an address.
      'src/engines/recorded.ts',
      'src/engines/attached/discover.ts',
      'src/base/contracts/attached.ts',
    ]
    const names =
      /\b(embedded(?!Only\b)[A-Z]\w*|isEmbedded|EMBEDDED\w*|Embedded\w+)\b|['/](embedded|internals)['/]|\.(bundled|internals)\b/
    const code = (file: string) => readFileSync(join(root, file), 'utf8').replace(/^\s*(\/\/|\/?\*).*/gm, '')
    const others = [...files, ...sourceFiles(join(root, 'labs'))].filter(
      file => !allowed.some(path => file.startsWith(path)) && !file.endsWith('/migration.ts'),
    )
    const importsIt = (file: string) => /import \{[^}]*\bembedded\b/.test(code(file))
    expect(others.filter(file => names.test(code(file)) || importsIt(file))).toEqual([])
  })

  it.each([
    'embedded',
    'kafka',
    'chronik-server',
    'rabbitmq',
    'nats',
    'etcd',
  ])('the engine %s reaches the supervisor through chronik/engine alone', name => {
    // The others are libraries, as a user's engine would have its own. Quirks are not public.
    const allowed = new RegExp(
      `^src/(engines/((api|go-program)\\.ts|disk/|remedies/|defined/(definition|contract)\\.ts|${name}/)|base/|protocol/|disk/data-blocks\\.ts)`,
    )
    const used = files.filter(file => file.startsWith(`src/engines/${name}/`)).flatMap(file => imports.get(file) ?? [])
    expect(used).toContain('src/engines/api.ts')
    const isAllowed = (target: string) =>
      allowed.test(target) ||
      (name === 'kafka' && SHARED_BY_READERS.test(target)) ||
      (name === 'embedded' && USED_BY_EMBEDDED.test(target))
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
    for (const file of files.filter(f => PURE.test(f))) {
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
    const frequent = ['src/search/crash/subjects/directory/traced-shell.ts', 'src/disk/tracer/file-metadata.ts']
    // Every command loads them, and an engine's `env` and `disk` cannot wait for an import.
    const synchronous = ['src/disk/tracer/data-end.ts', 'src/engines/go-program.ts', 'src/engines/remedies/users.ts']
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

function folderOf(file: string): string {
  return file.split('/')[1]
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
