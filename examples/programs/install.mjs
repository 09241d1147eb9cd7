// Installs a program of this directory into chronik's cache. The file that pins its release selects the toolchain.
import {execFileSync} from 'node:child_process'
import {createHash} from 'node:crypto'
import {cpSync, existsSync, readdirSync, readFileSync, writeFileSync} from 'node:fs'
import {homedir} from 'node:os'
import {dirname, join, relative} from 'node:path'
import {fileURLToPath} from 'node:url'

export const SOURCES = dirname(fileURLToPath(import.meta.url))
/** The directory with the code that several programs use. */
export const SHARED = 'shared'
const CACHE = join(process.env.XDG_CACHE_HOME || join(homedir(), '.cache'), 'chronik', 'programs')

/**
 * Each function runs in a copy of a program's directory. For a library, it leaves the executable `program` there.
 * @type {Record<string, (dir: string) => void>}
 */
const TOOLCHAINS = {
  'go.mod'(dir) {
    run(dir, 'go', ['build', '-mod=readonly', '-buildvcs=false', '-o', 'program', '.'], {
      CGO_ENABLED: '0',
      GOWORK: 'off',
    })
  },
  'Cargo.lock'(dir) {
    run(dir, 'cargo', ['build', '--quiet', '--locked', '--target-dir', 'target'])
    writeLauncher(dir, `exec ${quoted(dir, 'target/debug/program')}`)
  },
  'requirements.txt'(dir) {
    // `python3` may be the script of a version manager, which would slow down each of the many starts.
    const python = execFileSync('python3', ['-c', 'import sys; print(sys.executable)'], {encoding: 'utf8'}).trim()
    run(dir, python, [
      '-m',
      'pip',
      'install',
      '--quiet',
      '--require-hashes',
      '--target',
      'lib',
      '-r',
      'requirements.txt',
    ])
    writeLauncher(
      dir,
      `export PYTHONPATH=${quoted(dir, 'lib')}:${quoted(dir, '..', SHARED)}\${PYTHONPATH:+:$PYTHONPATH}`,
      `exec ${quoted(python)} ${quoted(dir, 'main.py')}`,
    )
  },
  'package-lock.json'(dir) {
    run(dir, 'npm', ['ci', '--silent', '--ignore-scripts'])
    writeLauncher(dir, `exec node ${quoted(dir, 'main.mjs')}`)
  },
  'pom.xml'(dir) {
    run(dir, 'mvn', ['--quiet', '--batch-mode', '-DoutputDirectory=lib'])
    run(dir, 'javac', ['-cp', 'lib/*', '-d', 'classes', 'Main.java', `../${SHARED}/Protocol.java`])
    // These options shorten the start of the JVM.
    const options = '-XX:-UsePerfData -XX:TieredStopAtLevel=1 -XX:+UseSerialGC'
    const classPath = `${quoted(dir, 'classes')}:${quoted(dir, 'lib/*')}`
    writeLauncher(dir, `exec java ${options} -Djava.library.path=${quoted(dir, 'lib')} -cp ${classPath} Main`)
  },
  'conda-packages.txt'(dir) {
    const channel = ['--override-channels', '--channel', 'conda-forge']
    const prefix = ['--prefix', join(dir, 'root')]
    run(dir, 'micromamba', ['create', '--quiet', '--yes', ...channel, ...prefix, '--file', 'conda-packages.txt'])
  },
  // The packages are only unpacked, so this needs no privileges, and starts no service.
  'debian-packages.txt'(dir) {
    const packages = readFileSync(join(dir, 'debian-packages.txt'), 'utf8').trim().split('\n')
    run(dir, 'apt-get', ['download', '--quiet', ...packages])
    for (const file of readdirSync(dir).filter(name => name.endsWith('.deb')))
      run(dir, 'dpkg-deb', ['--extract', file, 'root'])
  },
}

/**
 * Copies a program into the cache, and builds it there unless an earlier call has built the same sources.
 * @param {string} name A directory beside this file.
 * @returns {string} The directory of the copy.
 */
export function install(name) {
  const home = join(CACHE, `${name}-${digestOf([name, SHARED])}`)
  for (const source of [name, SHARED]) cpSync(join(SOURCES, source), join(home, source), {recursive: true})
  const dir = join(home, name)
  const marker = join(home, 'installed')
  if (existsSync(marker)) return dir

  const lockfile = Object.keys(TOOLCHAINS).find(file => existsSync(join(dir, file)))
  if (!lockfile) throw new Error(`${name} has none of these files: ${Object.keys(TOOLCHAINS).join(', ')}`)
  console.error(`Installing ${name}`)
  TOOLCHAINS[lockfile](dir)
  writeFileSync(marker, '')
  return dir
}

/**
 * Labs and engine files are left out, because a change to them needs no new build.
 * @param {string[]} directories
 * @returns {string}
 */
function digestOf(directories) {
  const files = directories
    .flatMap(name => readdirSync(join(SOURCES, name), {recursive: true, withFileTypes: true}))
    .filter(entry => entry.isFile() && !entry.name.endsWith('.ts'))
    .map(entry => join(entry.parentPath, entry.name))
  const hash = createHash('sha256')
  for (const file of files.sort()) hash.update(`${relative(SOURCES, file)}\0`).update(readFileSync(file))
  return hash.digest('hex').slice(0, 12)
}

/**
 * The tool's output goes to standard error, so that standard output has only that of chronik.
 * @param {string} cwd
 * @param {string} tool
 * @param {string[]} args
 * @param {Record<string, string>} [variables]
 */
function run(cwd, tool, args, variables = {}) {
  execFileSync(tool, args, {cwd, env: {...process.env, ...variables}, stdio: ['ignore', 2, 2]})
}

/**
 * Writes `program` as a shell script, whose last line gets the script's arguments.
 * @param {string} dir
 * @param {...string} lines
 */
function writeLauncher(dir, ...lines) {
  writeFileSync(join(dir, 'program'), `#!/bin/sh\n${lines.join('\n')} "$@"\n`, {mode: 0o755})
}

/**
 * Joins a path, and quotes it for the shell.
 * @param {...string} parts
 * @returns {string}
 */
function quoted(...parts) {
  return `'${join(...parts).replaceAll("'", "'\\''")}'`
}
