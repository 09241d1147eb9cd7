// What `npm start` and `npm test` do first: check Node.js, install from the lockfile and build, each only when needed.
// Needs nothing but Node.js itself.
import {spawnSync} from 'node:child_process'
import {createHash} from 'node:crypto'
import {existsSync, readdirSync, readFileSync, statSync} from 'node:fs'
import {dirname, join} from 'node:path'
import {fileURLToPath} from 'node:url'

export const root = dirname(dirname(fileURLToPath(import.meta.url)))
/** Holds the hash of the sources that dist/ was built from. */
export const BUILT_FROM = join(root, 'dist', '.built')
const CODECS = join(root, 'src', 'protocol', 'kafka', 'generated')

/** Gives an exit code other than 0 when the set-up failed; everything has been said by then. */
export function setUp() {
  return installPackages() || build()
}

/** What scripts need that run from the sources, without dist/: the packages and the generated codecs. */
export function install() {
  return installPackages() || (isBuilt() ? 0 : runScript('kafka-codecs.mjs'))
}

function installPackages() {
  const [major, minor] = process.versions.node.split('.').map(Number)
  if (major < 20 || (major === 20 && minor < 19) || major === 21 || (major === 22 && minor < 3)) {
    say(`chronik needs Node.js 20.19+, 22.3+ or a later major version; this is ${process.versions.node}.`)
    say('Install one from your system, or with a version manager, and run this again.')
    return 4
  }
  if (process.platform === 'win32') {
    say('chronik runs on Linux and macOS. On Windows use WSL 2.')
    return 4
  }
  if (isInstalled()) return 0
  say('Installing the packages of package-lock.json (about 200 MB on disk, half a minute; once) …')
  const begun = Date.now()
  // Whatever npm was told that may have called this: the build needs all packages, here.
  const here = ['--include=dev', '--no-global', '--ignore-scripts']
  const npm = spawnSync('npm', ['ci', ...here, '--no-audit', '--no-fund', '--loglevel=error'], {
    cwd: root,
    encoding: 'utf8',
    env: withoutNpmNoise(),
  })
  if (npm.error || npm.status !== 0) {
    process.stderr.write(`${(npm.stderr ?? '').trim().split('\n').slice(-8).join('\n')}\n`)
    say(npm.error ? `npm could not be started: ${npm.error.message}` : 'The packages could not be installed.')
    say(
      'Is the registry that `npm config get registry` names within reach? Behind a proxy: `npm config set proxy URL`.',
    )
    say('On a machine without a network: copy node_modules from one with the same system and run this again.')
    return 4
  }
  say(`Installed in ${((Date.now() - begun) / 1000).toFixed(0)} s.`)
  return 0
}

/** Whether the packages are those of the lockfile, by npm's own list of what it installed. */
function isInstalled() {
  const list = join(root, 'node_modules', '.package-lock.json')
  if (!existsSync(list)) return false
  const packagesOf = file => JSON.parse(readFileSync(file, 'utf8')).packages
  const {'': _, ...wanted} = packagesOf(join(root, 'package-lock.json'))
  const there = packagesOf(list)
  return (
    Object.keys(there).every(path => path in wanted) &&
    Object.entries(wanted).every(([path, {version, optional}]) =>
      there[path] ? there[path].version === version : optional,
    )
  )
}

function isBuilt() {
  return existsSync(CODECS) && existsSync(BUILT_FROM) && readFileSync(BUILT_FROM, 'utf8') === sourcesHash()
}

function build() {
  if (isBuilt()) return 0
  say('Building (some seconds) …')
  return runScript('build.mjs')
}

function runScript(name) {
  const made = spawnSync(process.execPath, [join(root, 'scripts', name)], {
    cwd: root,
    stdio: ['ignore', 'inherit', 'inherit'],
  })
  if (made.status !== 0) {
    say('The build failed; what it said stands above.')
    return 70
  }
  return 0
}

export function sourcesHash() {
  const files = ['package.json', 'package-lock.json', 'tsconfig.json'].map(f => join(root, f))
  for (const dir of ['src', 'labs', 'scripts']) walk(join(root, dir), files)
  const hash = createHash('sha256')
  for (const file of files) hash.update(file.slice(root.length)).update('\0').update(readFileSync(file))
  return hash.digest('hex')
}

function walk(dir, into) {
  if (!existsSync(dir)) return
  for (const name of readdirSync(dir).sort()) {
    if (name === 'generated') continue
    const path = join(dir, name)
    if (statSync(path).isDirectory()) walk(path, into)
    else into.push(path)
  }
}

function withoutNpmNoise() {
  const env = {...process.env}
  for (const name of Object.keys(env)) if (/^npm_(config_nodedir|lifecycle|package)/i.test(name)) delete env[name]
  return env
}

function say(line) {
  process.stderr.write(`${line}\n`)
}

/** What npm runs after `npm ci`, before `npm pack`, and in its own clone of a git URL. */
function prepare() {
  const {_PACOTE_NO_PREPARE_: clone, npm_config_global: global} = process.env
  if (clone && global === 'true') {
    say('npm installs no git URL with -g: it deletes its clone, and links to it. Pack it first:')
    say('  npm install -g "$(npm pack --silent URL)"')
    return 4
  }
  // Without its devDependencies, what is built stays as it is.
  return isBuilt() ? 0 : setUp()
}

if (process.argv[1] === fileURLToPath(import.meta.url))
  process.exitCode = process.env.npm_lifecycle_event === 'prepare' ? prepare() : setUp()
