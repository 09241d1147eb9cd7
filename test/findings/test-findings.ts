// Runs the commands of docs/findings.md, each with its control, and installs the releases that they name.
import {homedir} from 'node:os'
import {delimiter, dirname} from 'node:path'
import {afterAll, expect, it} from 'vitest'
import {EXIT} from '../../src/base/errors.ts'
import {onPath} from '../../src/base/io/node/on-path.ts'
import type {Finding, Reproduction} from '../../src/engines/findings/finding.ts'
import {FINDINGS} from '../../src/engines/findings/index.ts'
import {cacheDir} from '../../src/engines/releases.ts'
import {Home, type Outcome, projectRoot} from '../helpers/chronik.ts'
import {installRabbitMq, RABBITMQ_SERVER} from '../helpers/installed-rabbitmq.ts'
import {sampled, sized} from '../helpers/sized.ts'
import {type Group, groupOf} from './groups.ts'

const RUNS = sized({long: 1, large: 5})
/** For a run and its control, including the builds of their releases. */
const RUN_MS = 30 * 60_000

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
  {command, env, shows, exitCode}: Reproduction,
  {id, control, recognition}: Finding,
): Promise<void> {
  const found = await commands.run(command, nth, env)
  expect(found.code, transcript(command, found)).toBe(exitCode ?? EXIT.failed)
  expect(found.stdout, transcript(command, found)).toMatch(shows)
  const labels = [...found.stdout.matchAll(/^ +known .* (\S+)$/gm)].map(([, label]) => label)
  expect([...new Set(labels)], transcript(command, found)).toEqual(recognition ? [id] : [])
  if (control?.inSameRun) expect(found.stdout, transcript(command, found)).toMatch(control.inSameRun)
  if (!control?.command) return

  const clean = await commands.run(control.command, nth)
  expect(clean.code, transcript(control.command, clean)).toBe(EXIT.ok)
  // A hazard and a permitted loss also exit 0.
  expect(clean.stdout, transcript(control.command, clean)).not.toMatch(shows)
  expect(clean.stdout, transcript(control.command, clean)).not.toContain('LOST')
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
  readonly #outcomes = new Map<string, Outcome>()

  async run(command: string, nth: number, variables: Record<string, string> = {}): Promise<Outcome> {
    const key = JSON.stringify([command, nth, variables])
    const earlier = this.#outcomes.get(key)
    if (earlier) return earlier
    for (const engine of enginesOf(command)) {
      if (!this.#installations.has(engine)) this.#installations.set(engine, this.#install(engine))
      await this.#installations.get(engine)
    }
    const outcome = await this.#home.run(command.split(' '), {env: {...this.#env, ...variables}, cwd: projectRoot})
    this.#outcomes.set(key, outcome)
    return outcome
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
