// Installs a pinned release of a library or a server, and runs chronik on it.
//   node examples/programs/run.mjs FINDING [FLAGS]   runs the lab of a finding in docs/findings.md
//   node examples/programs/run.mjs PROGRAM [FLAGS]   runs the whole crash search
// The flags go to chronik. It runs in the directory of the installed program, so paths in them must be absolute.
import {spawn} from 'node:child_process'
import {once} from 'node:events'
import {existsSync, readdirSync} from 'node:fs'
import {constants} from 'node:os'
import {basename, join} from 'node:path'
import {install, SHARED, SOURCES} from './install.mjs'

const CHRONIK = join(SOURCES, '../../bin/run.js')
const ENGINE_FILE = 'engine.ts'
/** These are chronik's own codes. An uncaught error would exit 1, which means that a check has failed. */
const EXIT = {usage: 2, environment: 4}

const programs = readdirSync(SOURCES, {withFileTypes: true})
  .filter(entry => entry.isDirectory() && entry.name !== SHARED)
  .map(entry => entry.name)

/**
 * A finding's lab is in the directory of its program, and is named after its id.
 * @param {string} program
 * @returns {string[]}
 */
function findingsOf(program) {
  return readdirSync(join(SOURCES, program))
    .filter(file => file.endsWith('.ts') && file !== ENGINE_FILE)
    .map(file => basename(file, '.ts'))
}

/**
 * @param {string} program
 * @param {string | undefined} finding
 * @returns {string[]} The arguments of chronik.
 */
function commandFor(program, finding) {
  const isServer = existsSync(join(SOURCES, program, ENGINE_FILE))
  const engine = isServer ? ['--engine', `./${ENGINE_FILE}`] : []
  // With one job, a lab tries its crashes in the same order in every run, and so reports the same one.
  if (finding) return ['verify', `./${finding}.ts`, ...engine, '--jobs', '1']
  return isServer ? ['verify', 'crash-points', ...engine] : ['crash', '--adapter', './program']
}

/**
 * @param {string[]} args
 * @param {string} cwd
 * @returns {Promise<number>} The exit code.
 */
async function runChronik(args, cwd) {
  const chronik = spawn(process.execPath, [CHRONIK, ...args], {cwd, stdio: 'inherit'})
  // A terminal sends Ctrl-C to chronik too, which then needs time to stop its programs.
  process.on('SIGINT', () => {})
  process.on('SIGTERM', () => chronik.kill())
  const [code, signal] = await once(chronik, 'exit')
  return code ?? 128 + constants.signals[signal]
}

/**
 * @param {string[]} args
 * @returns {Promise<number>} The exit code.
 */
async function main([name, ...flags]) {
  const program = programs.find(one => one === name || findingsOf(one).includes(name))
  if (!program) {
    console.error('Name a program, or one of its findings:')
    for (const one of programs) console.error(`  ${one.padEnd(16)}${findingsOf(one).join(' ')}`.trimEnd())
    return EXIT.usage
  }
  let dir
  try {
    dir = install(program)
  } catch (error) {
    const isToolMissing = error.code === 'ENOENT' && error.syscall.startsWith('spawn')
    console.error(`Cannot install ${program}: ${isToolMissing ? `${error.path} is not on PATH.` : error.message}`)
    return EXIT.environment
  }
  // The commands that chronik prints are relative to that directory.
  console.error(`Running chronik in ${dir}`)
  const finding = name === program ? undefined : name
  return runChronik([...commandFor(program, finding), ...flags], dir)
}

process.exitCode = await main(process.argv.slice(2))
