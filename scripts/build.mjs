// Builds everything that runs into dist/. Usage: node scripts/build.mjs [PROGRAM…]
import {execFileSync} from 'node:child_process'
import {existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync} from 'node:fs'
import {basename, join, resolve} from 'node:path'
import {pathToFileURL} from 'node:url'
import {build as esbuild} from 'esbuild'
import {BUILT_FROM, root, sourcesHash} from './setup.mjs'

process.chdir(root)
const sources = sourcesHash()
rmSync(BUILT_FROM, {force: true})

const only = process.argv.slice(2)
const wanted = name => only.length === 0 || only.includes(name)

// Packages with native or WebAssembly parts stay outside the bundles.
const external = ['snappy', 'lz4-napi', '@node-rs/crc32', '@bokuweb/zstd-wasm', 'fsevents']
const requireBanner =
  "import {createRequire as __createRequire} from 'node:module';const require=__createRequire(import.meta.url);"

const common = {
  bundle: true,
  platform: 'node',
  format: 'esm',
  target: 'node20',
  outdir: 'dist',
  outExtension: {'.js': '.mjs'},
  external,
  banner: {js: requireBanner},
  define: {'process.env.NODE_ENV': '"production"', 'process.env.DEV': '"false"'},
  legalComments: 'none',
  minifySyntax: true,
  minifyWhitespace: true,
  sourcemap: true,
  sourcesContent: false,
  logLevel: 'warning',
  jsx: 'automatic',
  // What oclif and ink would load in a checkout of theirs only: the compiler alone is 7 MB to parse at every start.
  alias: Object.fromEntries(
    ['react-devtools-core', 'typescript'].map(name => [name, join(root, 'scripts/empty-module.mjs')]),
  ),
}

/** Folders of the packages whose code is part of the bundles. */
const bundled = new Set()

if (only.length === 0) rmSync('dist', {recursive: true, force: true})
mkdirSync('dist', {recursive: true})
if (existsSync('scripts/kafka-codecs.mjs'))
  execFileSync(process.execPath, ['scripts/kafka-codecs.mjs'], {stdio: ['ignore', 'ignore', 'inherit']})

/** The long-running programs, by the names of their files in dist/. */
const PROGRAMS = {
  node: 'src/broker/programs/node.ts',
  'node-planted': 'src/broker/programs/node-planted.ts',
  'sim-worker': 'src/broker/programs/sim-worker.ts',
  'suite-host': 'src/run/program.ts',
  supervisor: 'src/cluster/supervisor/program.ts',
}

// Large packages that few starts need are files of their own: inside of a program, every start would parse them.
const SELDOM = {
  re2js: 'patterns',
  '@peculiar/x509': 'certificates',
  avsc: 'avro',
  protobufjs: 'protobuf',
  'protobufjs/ext/protojson.js': 'protojson',
  'protobufjs/google/protobuf/descriptor.json': 'protobuf-descriptor',
}
const seldomIn = (dir, names = Object.keys(SELDOM)) => ({
  name: 'seldom apart',
  setup: bundler =>
    bundler.onResolve({filter: new RegExp(`^(${names.join('|')})$`)}, ({path}) => ({
      path: `${dir}/${SELDOM[path]}.mjs`,
      external: true,
    })),
})
const PROTOBUF = Object.keys(SELDOM).filter(name => name.startsWith('protobufjs'))
await build({
  ...common,
  mainFields: ['module', 'main'],
  splitting: true,
  chunkNames: 'chunks/packages-[hash]',
  entryPoints: Object.entries(SELDOM).map(([name, out]) => ({in: name, out})),
})

// One copy of the YAML parser serves the command line and the CommonJS library.
await build({
  ...common,
  stdin: {contents: "export {isAlias, isMap, isScalar, isSeq, parseAllDocuments, visit} from 'yaml'", resolveDir: root},
  format: 'cjs',
  outdir: undefined,
  outfile: 'dist/yaml.cjs',
  banner: {},
  minify: true,
  sourcemap: false,
})
const yamlIn = dir => ({
  name: 'yaml apart',
  setup: bundler => bundler.onResolve({filter: /^yaml$/}, () => ({path: `${dir}/yaml.cjs`, external: true})),
})

// The clients of these engines and their packages, likewise. They share chunks, and are loaded only by `import()`.
const WITH_CLIENTS = ['nats', 'rabbitmq'].map(name => join(root, 'src/engines', name))
const clientBundleOf = (dir, file) => `${basename(dir)}-${basename(file, '.ts')}`
const clientsApart = {
  name: 'clients apart',
  setup: bundler =>
    bundler.onResolve({filter: /^\.\/[\w-]*client\.ts$/}, ({path, resolveDir: dir}) =>
      WITH_CLIENTS.includes(dir) ? {path: `./${clientBundleOf(dir, path)}.mjs`, external: true} : undefined,
    ),
}
await build({
  ...common,
  splitting: true,
  chunkNames: 'chunks/clients-[hash]',
  entryPoints: WITH_CLIENTS.flatMap(dir =>
    readdirSync(dir)
      .filter(file => file.endsWith('client.ts'))
      .map(file => ({in: join(dir, file), out: clientBundleOf(dir, file)})),
  ),
})

// Each long-running program is one file: it starts by itself, without the rest of the package.
const alone = Object.keys(PROGRAMS).filter(wanted)
const STARTED_OFTEN = ['node', 'node-planted', 'supervisor', 'suite-host']
await Promise.all(
  alone.map(name => {
    const options = {...common, plugins: [seldomIn('.'), clientsApart], entryPoints: {[name]: PROGRAMS[name]}}
    return STARTED_OFTEN.includes(name) ? buildWithLauncher(name, options) : build(options)
  }),
)

if (wanted('second-client'))
  await buildWithLauncher('second-client', {
    ...common,
    entryPoints: ['src/workloads/clients/second-client.ts'],
    alias: {
      // Only its schema registry reads Avro.
      avsc: join(root, 'scripts/empty-module.mjs'),
      '@platformatic/wasm-utils': '@platformatic/wasm-utils/bundled',
    },
  })

if (wanted('cli')) {
  const loadedByOclif = [...filesUnder('src/cli/commands'), ...filesUnder('src/cli/hooks')]
  await build({
    ...common,
    // oclif and ink go by names. A call for each function that is made is nothing for the long-running programs.
    keepNames: true,
    minifyIdentifiers: true,
    splitting: true,
    chunkNames: 'chunks/[name]-[hash]',
    plugins: [yamlIn('..'), seldomIn('..', PROTOBUF)],
    entryPoints: {
      cli: 'src/cli/program.ts',
      lab: 'src/library/lab.ts',
      index: 'src/library/index.ts',
      engine: 'src/engines/api.ts',
      ...Object.fromEntries(loadedByOclif.map(f => [f.slice('src/cli/'.length).replace(/\.tsx?$/, ''), f])),
    },
  })
  await buildCommonJsLibrary()
  const labs = filesUnder('labs').filter(file => !file.startsWith('labs/parts/'))
  await build({...common, entryPoints: labs, outdir: 'dist/labs', external: [...external, 'chronik/lab']})
  await writeSuiteIndex()
  await buildReportPage()
  writeTypes()
  await writeManifest()
}
if (only.length === 0) {
  writeThirdParty()
  writeFileSync(BUILT_FROM, sources)
}

async function build(options) {
  const {metafile} = await esbuild({...options, metafile: true})
  for (const {inputs} of Object.values(metafile.outputs))
    for (const [file, {bytesInOutput}] of Object.entries(inputs)) {
      const folder = /^.*node_modules\/(@[^/]+\/)?[^/]+/.exec(file)?.[0]
      if (folder && bytesInOutput > 0) bundled.add(folder)
    }
}

// The program as the function that src/base/tuning/launch.ts calls. A script has no import() of its own.
async function buildWithLauncher(name, options) {
  await build({
    ...options,
    format: 'cjs',
    outExtension: {},
    define: {...options.define, 'import.meta.url': '__url'},
    banner: {js: '(function(require,__load,__url,module){"use strict";'},
    footer: {js: '})'},
  })
  const file = `dist/${name}.js`
  // The new name is as long as the old one, so the source map stays valid.
  writeFileSync(file, readFileSync(file, 'utf8').replace(/(?<![.\w$])import\(/g, '__load('))
  const entryPoints = {[name]: 'src/base/tuning/launch.ts'}
  await build({...common, format: 'cjs', outExtension: {'.js': '.cjs'}, banner: {}, entryPoints})
}

// `require('chronik')`, for loaders without ES modules, such as Jest's. They have no import() either.
async function buildCommonJsLibrary() {
  await build({
    ...common,
    format: 'cjs',
    entryPoints: {index: 'src/library/index.ts'},
    plugins: [yamlIn('.')],
    // Only `verify restart` loads it, and the library runs no suite.
    external: [...external, 'protobufjs'],
    outExtension: {'.js': '.cjs'},
    supported: {'dynamic-import': false},
    define: {...common.define, 'import.meta.url': '__url'},
    banner: {js: '"use strict";const __url=require("node:url").pathToFileURL(__filename).href;'},
  })
}

// What report.html carries inside: one script and one style sheet, as text.
async function buildReportPage() {
  const page = {
    bundle: true,
    minify: true,
    legalComments: 'none',
    charset: 'ascii',
    logLevel: 'warning',
    outdir: 'dist/report',
  }
  const from = 'src/report/html'
  await build({
    ...page,
    entryPoints: {page: `${from}/browser/main.ts`},
    format: 'iife',
    platform: 'browser',
    target: 'es2022',
  })
  await build({...page, entryPoints: {page: `${from}/page.css`}, target: 'es2022'})
}

function filesUnder(dir) {
  if (!existsSync(dir)) return []
  return readdirSync(dir, {withFileTypes: true, recursive: true})
    .filter(e => e.isFile() && /\.tsx?$/.test(e.name))
    .map(e => join(e.parentPath ?? e.path, e.name))
    .sort()
}

// oclif's manifest: with it no command module is imported to print help or to find a command.
// The options of the built-in labs, so that listing the suites loads none of them.
async function writeSuiteIndex() {
  const files = readdirSync('dist/labs').filter(file => file.endsWith('.mjs'))
  const index = {}
  for (const file of files.sort())
    index[basename(file, '.mjs')] = (await import(pathToFileURL(resolve('dist/labs', file)).href)).default.about
  writeFileSync('dist/labs/index.json', JSON.stringify(index))
}

async function writeManifest() {
  const {Plugin} = await import('@oclif/core')
  rmSync('oclif.manifest.json', {force: true})
  const plugin = new Plugin({
    root,
    type: 'core',
    ignoreManifest: true,
    errorOnManifestCreate: true,
    respectNoCacheDefault: true,
  })
  await plugin.load()
  writeFileSync('oclif.manifest.json', JSON.stringify(plugin.manifest))
}

// The types of `chronik` and `chronik/lab`: the declarations of both modules and of all that they name.
function writeTypes() {
  const tsc = join('node_modules', 'typescript-native', 'bin', 'tsc')
  const flags =
    '--declaration --emitDeclarationOnly --noEmit false --noCheck --rootDir src --outDir dist/types --module preserve --moduleResolution bundler'
  const more =
    '--target es2023 --allowImportingTsExtensions --verbatimModuleSyntax --strict --skipLibCheck --types node --jsx react-jsx --ignoreConfig'
  execFileSync(
    process.execPath,
    [tsc, ...`${flags} ${more}`.split(' '), 'src/library/lab.ts', 'src/library/index.ts', 'src/engines/api.ts'],
    {
      stdio: ['ignore', 'inherit', 'inherit'],
    },
  )
  for (const file of filesUnder('dist/types')) {
    const text = readFileSync(file, 'utf8')
    writeFileSync(file, text.replace(/(from |import\()(['"])(\.[^'"]*)\.tsx?\2/g, '$1$2$3.js$2'))
  }
  writeFileSync('dist/lab.d.ts', "export * from './types/library/lab.js'\n")
  writeFileSync('dist/engine.d.ts', "export * from './types/engines/api.js'\n")
  // Both module systems can import CommonJS declarations.
  writeFileSync('dist/types/package.json', '{"type": "commonjs"}\n')
  for (const file of ['dist/index.d.ts', 'dist/index.d.cts'])
    writeFileSync(file, "export * from './types/library/index.js'\n")
}

// The licences of what the bundles contain. Packages that are installed beside them bring their own.
function writeThirdParty() {
  const under = new Map()
  for (const folder of [...bundled].sort()) {
    const {name, version, license} = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'))
    const texts = readdirSync(folder).filter(file => /^(licen[cs]e|notice)/i.test(file))
    const text = texts.map(file => readFileSync(join(folder, file), 'utf8').trim()).join('\n\n') || license
    under.set(text, [...(under.get(text) ?? []), `${name} ${version}`])
  }
  const parts = [...under].map(([text, names]) => `${'-'.repeat(80)}\n\n${names.join('\n')}\n\n${text}\n\n`)
  writeFileSync(
    'THIRD-PARTY.txt',
    `Packages whose code is part of the files in dist/, and their licences.\n\n${parts.join('')}`,
  )
}
