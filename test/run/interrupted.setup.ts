import {existsSync, mkdirSync, readdirSync, readFileSync} from 'node:fs'
import {join} from 'node:path'
import {afterAll, afterEach, beforeAll, expect} from 'vitest'
import {Home, outcome, withoutProgress} from '../helpers/chronik.ts'
import {until} from '../helpers/nodes.ts'
import {noneLeft} from '../helpers/processes.ts'

export const home = new Home()
export const tmp = join(home.dir, 'tmp')
const env = {TMPDIR: tmp}

beforeAll(() => mkdirSync(tmp))
afterAll(() => home.remove(), 60_000)
afterEach(async () => {
  home.killCommands()
  await noneLeft(home.dir)
  expect(readdirSync(tmp).filter(name => name.startsWith('chronik-'))).toEqual([])
})

/** Runs it until `when` holds for what was printed and what lies in the newest run folder. */
export async function verifyUntil(
  holds: (printed: string, run: string) => boolean,
  act: (child: ReturnType<Home['start']>) => void,
) {
  const before = new Set(existsSync(home.runs) ? readdirSync(home.runs) : [])
  const child = home.start(['verify', 'recovery'], {env})
  let printed = ''
  child.stdout?.on('data', text => {
    printed += text
  })
  const ended = outcome(child)
  await until(
    async () => {
      const run = (existsSync(home.runs) ? readdirSync(home.runs) : []).find(
        name => !before.has(name) && name !== 'latest',
      )
      return child.exitCode !== null || (run && holds(printed, join(home.runs, run))) ? true : undefined
    },
    // The last moments come after the whole suite, whose speed is not tested here.
    {what: 'the moment', withinMs: 180_000, everyMs: 2},
  )
  act(child)
  const done = await ended
  return {...done, stderr: withoutProgress(done.stderr)}
}

export const report = () => JSON.parse(readFileSync(join(home.runs, 'latest', 'report.json'), 'utf8'))
