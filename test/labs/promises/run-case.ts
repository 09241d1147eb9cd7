// Runs the command of one case, in a home of its own.
import {execFileSync, spawn} from 'node:child_process'
import {cpSync, existsSync, readFileSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {WRITE_TRACKING} from '../../../src/disk/power-loss/undo/mechanism.ts'
import type {Report} from '../../../src/report/report.ts'
import {Home, type Outcome, outcome, projectRoot} from '../../helpers/chronik.ts'
import {type Case, COMMANDS, fieldsOf, isBroken, titleOf} from './cases.ts'
import {startDaemon} from './daemon.ts'

/** A run that hangs is interrupted, so that the test can show its output. */
export const RUN_WITHIN_MS = 120_000

export interface CaseRun {
  code: number | null
  output: string
  report?: Report
  /** The case, its command and its output, for the message of a failure. */
  transcript: string
}

export async function runCase(drawn: Case, ...flags: string[]): Promise<CaseRun> {
  const home = new Home()
  const stopDaemon = drawn.obstacle === 'daemon' ? await startDaemon(join(home.dir, 'daemon.sock')) : undefined
  try {
    writeEngine(drawn, home.dir)
    const args = [...argumentsOf(drawn), ...flags]
    const {code, stderr, stdout} = await runChronik(args, drawn, home)
    const output = `${stdout}${stderr}`
    const reportFile = join(home.dir, 'out', 'report.json')
    const report = existsSync(reportFile) ? JSON.parse(readFileSync(reportFile, 'utf8')) : undefined
    return {code, output, report, transcript: `${titleOf(drawn)}\n$ chronik ${args.join(' ')}\n${output}`}
  } finally {
    await stopDaemon?.()
    await home.remove()
  }
}

function writeEngine(drawn: Case, dir: string): void {
  const {obstacle, server} = drawn
  const options = {
    fields: fieldsOf(drawn),
    usesDsync: server === 'O_DSYNC',
    usesProxies: obstacle === 'no-tracer' || obstacle === 'daemon',
    ...(obstacle === 'data-outside' && {dataDir: join(dir, 'data')}),
    ...(obstacle === 'fsync-outside' && {auditFile: join(dir, 'audit')}),
    ...(obstacle === 'foreign-file' && {foreignFile: 'key'}),
    ...(obstacle === 'daemon' && {daemonSocket: join(dir, 'daemon.sock')}),
  }
  cpSync(join(projectRoot, 'test/servers/raft-server'), dir, {recursive: true})
  const source = `import {variant} from './variant.ts'\nexport default variant(${JSON.stringify(options)})\n`
  writeFileSync(join(dir, 'drawn.ts'), source)
}

function argumentsOf(drawn: Case): string[] {
  const {command, nodes, server} = drawn
  return [
    ...['verify', command, ...COMMANDS[command], '-e', './drawn.ts', '--nodes', String(nodes), '--out', 'out'],
    ...(isBroken(drawn) ? ['--set', `mistake=${server}`, '--fail-fast'] : []),
    ...(server === 'group-commit' ? ['--set', 'order=term-first'] : []),
  ]
}

function runChronik(args: readonly string[], {obstacle}: Case, home: Home): Promise<Outcome> {
  const prefix = obstacle === 'no-tracer' || obstacle === 'preload-only' ? [buildWithoutPtrace(home.dir)] : []
  const [program, ...rest] = [...prefix, process.execPath, join(projectRoot, 'bin', 'run.js'), ...args]
  // Demanding the tracer leaves Node.js without any tracking, as a Go program is where ptrace is denied.
  const env = {...home.env, [WRITE_TRACKING]: obstacle === 'no-tracer' ? 'ptrace' : undefined}
  return outcome(spawn(program, rest, {cwd: home.dir, env, timeout: RUN_WITHIN_MS, killSignal: 'SIGINT'}))
}

function buildWithoutPtrace(dir: string): string {
  const program = join(dir, 'without-ptrace')
  execFileSync('cc', [join(projectRoot, 'test/labs/promises/without-ptrace.c'), '-o', program])
  return program
}
