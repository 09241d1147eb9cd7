// Makes each command of a script fail in turn, pastes the script again, and compares with an undisturbed run.

import {execFileSync} from 'node:child_process'
import {readdirSync, readFileSync, rmSync, writeFileSync} from 'node:fs'
import {dirname, join} from 'node:path'
import {afterAll, describe, expect, it} from 'vitest'
import {Home} from '../../helpers/chronik.ts'
import {sampled} from '../../helpers/sized.ts'
import {tempDir} from '../../helpers/temp-dir.ts'
import type {Scenario} from './carry-out.ts'
import {contentsOf} from './files.ts'
import {withoutSearch} from './no-users.ts'
import {printedSteps} from './printed.ts'
import {NODE, unpack} from './recorded.ts'
import {Stubs} from './shell.ts'
import {StubCluster, TOOL_NAMES, variablesFor} from './stub-clusters.ts'

/** Every program that the scripts call, and the builtins with which they write. */
const COMMANDS = [
  ...'awk cat chown cp dd df diff dirname du echo find grep head id mkdir mv printf readlink rm sed'.split(' '),
  ...'sha256sum sleep sort stat sync tail tr truncate'.split(' '),
  ...TOOL_NAMES,
]

interface Trial {
  stubs: Stubs
  /** The parts of the script. */
  scripts: readonly string[]
  env?: Record<string, string>
  reset(): void
  outcome(): unknown
}

/**
 * Shell code that counts the commands, and makes the Nth fail: `before` it has an effect, or `after` it. The counter is
 * a file, because commands also run in subshells. Aliases also cover the names that are not valid for a function.
 */
function failing(counter: string, nth: number, when: 'before' | 'after'): string {
  return `counted() {
  command echo "$1 $2" >> '${counter}'
  count=0; while read -r _; do count=$((count + 1)); done < '${counter}'
  if [ $count -lt ${nth} ] || [ -e '${counter}.failed' ]; then command "$@"; return; fi
  command echo "$*" > '${counter}.failed'
  ${when === 'after' ? 'command "$@"' : ''}
  return 1
}
${COMMANDS.map(name => `alias ${name}='counted ${name}'`).join('\n')}\n`
}

/** Returns the number of commands. */
export function expectRepeatable({stubs, scripts, env, reset, outcome}: Trial): number {
  const counter = join(stubs.dir, 'counter')
  const paste = (prelude = '') => stubs.run(`${prelude}${scripts.join('')}`, {env})
  const disturbed = (nth: number, when: 'before' | 'after') => {
    reset()
    writeFileSync(counter, '')
    rmSync(`${counter}.failed`, {force: true})
    return paste(failing(counter, nth, when))
  }
  expect(disturbed(Number.MAX_SAFE_INTEGER, 'before')).toMatchObject({code: 0})
  const expected = outcome()
  const commands = readFileSync(counter, 'utf8').split('\n').slice(0, -1)
  for (const [i, command] of sampled([...commands.entries()]))
    for (const when of ['before', 'after'] as const) {
      // The system call that makes the place of the copy, or ends the step, fails only if it has no effect.
      if (when === 'after' && (command === 'mkdir -m' || i === commands.length - 1)) continue
      const first = disturbed(i + 1, when)
      const last = first.code === 0 ? first : paste()
      const failed = `${readFileSync(`${counter}.failed`, 'utf8').trim()} fails ${when} its effect: ${last.stderr}`
      expect([last.code, outcome()], failed).toEqual([0, expected])
    }
  return commands.length
}

/** For each step of the scenarios, on recorded directories. */
export function describeRepetition(broker: string, scenarios: readonly Scenario[]): void {
  const home = new Home()
  afterAll(() => home.remove())
  const byStep = new Map(scenarios.toReversed().map(one => [`${one.steps.at(-1)} with ${one.size} nodes`, one]))

  describe(`${broker}, after a failure of any command`, {timeout: 600_000}, () => {
    it.each(sampled([...byStep]))('%s ends like an undisturbed run', async (_, {size, steps, damage}) => {
      const work = tempDir(home.dir)
      const [dir, damaged] = [join(work, NODE), join(work, 'damaged')]
      unpack({broker, size}, work)
      damage(dir)
      execFileSync('cp', ['-a', dirname(dir), damaged])
      const step = (await printedSteps(dir))[steps.length - 1]
      expect(step.id).toBe(steps.at(-1))
      const stubs = new Stubs(work)
      const cluster = new StubCluster(stubs, step.scripts.join(''))
      expectRepeatable({
        stubs,
        scripts: step.scripts.map(withoutSearch),
        env: variablesFor(broker, work),
        reset() {
          rmSync(dirname(dir), {recursive: true})
          execFileSync('cp', ['-a', damaged, dirname(dir)])
          cluster.reset()
        },
        outcome: () => [readdirSync(dirname(dir)), contentsOf(dir), contentsOf(`${dir}.copy`), cluster.state()],
      })
      rmSync(work, {recursive: true})
    })
  })
}
