// Runs the commands of docs/findings.md, each with its control, and installs the releases that they name.
import {homedir} from 'node:os'
import {delimiter, dirname} from 'node:path'
import {afterAll, expect, it} from 'vitest'
import {EXIT} from '../../src/base/errors.ts'
import {onPath} from '../../src/base/io/node/on-path.ts'
import type {Finding, Reproduction} from '../../src/engines/findings/finding.ts'
import {FINDINGS} from '../../src/engines/findings/index.ts'
import {cacheDir} from '../../src/engines/releases.ts'
import {verdictsOf} from '../../src/report/report.ts'
import {readReport} from '../../src/run/runs.ts'
import {Home, type Outcome, projectRoot} from '../helpers/chronik.ts'
import {installRabbitMq, RABBITMQ_SERVER} from '../helpers/installed-rabbitmq.ts'
import {sampled, sized} from '../helpers/sized.ts'
import {tempDir} from '../helpers/temp-dir.ts'
import {recordReport, recordRun} from '../judging/stored-runs.ts'
import {type Group, groupOf} from './groups.ts'
import {expectFound, expectNotFound, type JudgedRun} from './symptoms.ts'

const RUNS = sized({long: 1, large: 5})
/** For a run and its control, including the builds of their releases. */
const RUN_MS = 30 * 60_000

type Run = JudgedRun & {dir: string; transcript: string}

/** Defines a test for each finding of the group that has a repeatable command. */
export function testFindings(group: Group, {concurrent = false} = {}): void {
  const commands = new Commands()
  afterAll(() => commands.remove())

  for (const finding of sampled(FINDINGS.filter(one => one.reproduction && groupOf(one) === group))) {
    const {id, reproduction} = finding
    if (!reproduction) continue
    it(id, {concurrent, timeout: RUNS * RUN_MS}, async ({skip}) => {
      const {needs} = reproduction
      skip(needs !== undefined && !onPath(needs), `needs ${needs} on PATH`)
      for (let nth = 0; nth < RUNS; nth++) await expectFinding(commands, nth, reproduction, finding)
    })
  }
}

async function expectFinding(
  commands: Commands,
  nth: number,
  reproduction: Reproduction,
  finding: Finding,
): Promise<void> {
  const {id, control} = finding
  const record = reproduction.finds.check === 'lab-assertion' ? recordReport : recordRun
  const found = await commands.run(reproduction.command, nth, reproduction.env)
  expectFound(finding, found, found.transcript)
  record(`findings/${id}`, found.dir)
  if (!control?.command) return

  const clean = await commands.run(control.command, nth)
  expectNotFound(finding, clean, clean.transcript)
  record(`findings/${id}-control`, clean.dir)
}

function transcript(command: string, {stdout, stderr}: Outcome): string {
  return `$ chronik ${command}\n${stdout}${stderr}`
}

/** Runs each command once for each repetition, because one finding's command can be the control of another. */
class Commands {
  readonly #home = new Home()
  readonly #env = {
    XDG_CACHE_HOME: dirname(cacheDir()),
    PATH: [this.#home.env.PATH, dirname(RABBITMQ_SERVER)].join(delimiter),
  }
  readonly #installations = new Map<string, Promise<void>>()
  readonly #runs = new Map<string, Run>()

  async run(command: string, nth: number, variables: Record<string, string> = {}): Promise<Run> {
    const key = JSON.stringify([command, nth, variables])
    const earlier = this.#runs.get(key)
    if (earlier) return earlier
    for (const engine of enginesOf(command)) {
      if (!this.#installations.has(engine)) this.#installations.set(engine, this.#install(engine))
      await this.#installations.get(engine)
    }
    const dir = tempDir()
    const options = {env: {...this.#env, ...variables}, cwd: projectRoot}
    const done = await this.#home.run([...command.split(' '), '--out', dir], options)
    const report = readReport(dir) ?? expect.fail(transcript(command, done))
    const run = {dir, report, exitCode: done.code, verdicts: verdictsOf(report), transcript: transcript(command, done)}
    this.#runs.set(key, run)
    return run
  }

  remove(): Promise<void> {
    return this.#home.remove()
  }

  async #install(engine: string): Promise<void> {
    if (engine === 'rabbitmq') return installRabbitMq()
    // Maven and Go keep their settings in the user's home directory.
    const done = await this.#home.run(['engine', 'install', engine], {env: {...this.#env, HOME: homedir()}})
    expect(done.code, transcript(`engine install ${engine}`, done)).toBe(EXIT.ok)
  }
}

function enginesOf(command: string): string[] {
  const named = [...command.matchAll(/ (?:-e|--to) (\S+)/g)].map(match => match[1])
  // The advice of `durability` may be to use the default release, which it then tries.
  return command.startsWith('verify durability') ? [...named, 'kafka'] : named
}
