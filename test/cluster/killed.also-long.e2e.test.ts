import {cpSync, existsSync, mkdirSync, readdirSync, readFileSync, utimesSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {afterAll, describe, expect, it} from 'vitest'
import {SeededRandom} from '../../src/base/random.ts'
import {Home, outcome} from '../helpers/chronik.ts'
import {until} from '../helpers/nodes.ts'
import {noneLeft, processesOf} from '../helpers/processes.ts'
import {sized} from '../helpers/sized.ts'

const SEED = '5e1f'
const MOMENTS = 10
const TRIED_MOMENTS = sized({ci: [5], long: [0, 2, 5, 8], large: [...Array(MOMENTS).keys()]})
/** The whole of a start on a quiet machine; on a busy one the moments lie nearer to its beginning, which is as good. */
const START_MS = 1_200

const soon = (ms: number): Promise<void> => new Promise(resolve => setTimeout(resolve, ms))

describe('cluster up, killed at any moment', {timeout: 240_000}, () => {
  const home = new Home()
  const random = new SeededRandom(SEED)
  // Spread over the start, not on a raster: one moment in each tenth of it.
  const moments = Array.from({length: MOMENTS}, (_, i) =>
    Math.round(((i + random.below(1_000) / 1_000) * START_MS) / MOMENTS),
  )

  afterAll(() => home.remove(), 60_000)

  const begun = (name: string): string => {
    const dir = join(home.dir, name)
    mkdirSync(dir, {mode: 0o700})
    writeFileSync(join(dir, 'notes.txt'), 'mine')
    return dir
  }

  const lockOf = async (dir: string): Promise<number> =>
    until(
      async () => {
        try {
          return JSON.parse(readFileSync(join(dir, 'lock'), 'utf8')).pid as number
        } catch {
          return undefined
        }
      },
      {what: 'a supervisor', withinMs: 20_000, everyMs: 1},
    )

  const tried = [...moments.entries()].filter(([i]) => TRIED_MOMENTS.includes(i))

  for (const [i, moment] of tried)
    it(`the supervisor dies after ${moment} ms: no node is left, clear words, the next up works, nothing foreign is gone`, async () => {
      const dir = begun(`s${i}`)
      const child = home.start(['cluster', 'up', '--new-ports', '--dir', dir])
      const ended = outcome(child)
      const pid = await lockOf(dir)
      await soon(moment)
      try {
        process.kill(pid, 'SIGKILL')
      } catch {
        // It was ready and … no: it lives until it is told to end.
        expect.unreachable(`the supervisor was gone after ${moment} ms`)
      }
      const up = await ended
      if (up.code !== 0) {
        expect(up.code, up.stderr).toBe(5)
        expect(up.stderr).toMatch(
          /supervisor (\(pid \d+\) got SIGKILL while it was starting|closed the connection|died)/,
        )
      }
      await noneLeft(dir)
      const again = await home.run(['cluster', 'up', '--new-ports', '--dir', dir])
      expect(again.code, `after ${moment} ms: ${again.stderr}`).toBe(0)
      expect(readdirSync(dir)).toContain('notes.txt')
      await home.ok('cluster', 'purge', '--yes', '--dir', dir)
      expect(readdirSync(dir)).toEqual(['notes.txt'])
      await noneLeft(dir)
    })

  for (const [i, moment] of tried)
    it(`the command line dies after ${moment} ms: what it wanted goes on or was never begun, and up finds it`, async () => {
      const dir = begun(`cli${i}`)
      const child = home.start(['cluster', 'up', '--new-ports', '--dir', dir])
      const ended = outcome(child)
      await soon(moment)
      child.kill('SIGKILL')
      await ended
      const again = await home.run(['cluster', 'up', '--new-ports', '--dir', dir])
      expect(again.code, `after ${moment} ms: ${again.stderr}`).toBe(0)
      expect(again.stdout).toMatch(/^NODE {2}ROLE/)
      // One supervisor and three nodes, whoever started them.
      expect(processesOf(dir).length, JSON.stringify(processesOf(dir))).toBe(4)
      await home.ok('cluster', 'purge', '--yes', '--dir', dir)
      expect(readdirSync(dir)).toEqual(['notes.txt'])
    })

  it('doctor --yes ends and removes what killed supervisors left', async () => {
    await home.ok('cluster', 'up')
    await home.ok('pause', '3')
    const dir = join(home.clusters, 'default')
    const tmp = join(home.dir, 'tmp')
    const scratch = join(tmp, 'chronik-scratch-left')
    cpSync(dir, scratch, {
      recursive: true,
      filter: path => !/\.sock$|\/lock$|supervisor\.json$|processes\.json$/.test(path),
    })
    utimesSync(scratch, 1, 1)
    process.kill(JSON.parse(readFileSync(join(dir, 'supervisor.json'), 'utf8')).pid, 'SIGKILL')
    await until(async () => (processesOf(dir).length === 1 ? true : undefined), {what: 'one left', withinMs: 15_000})
    const looked = await home.run(['doctor'], {env: {TMPDIR: tmp}})
    expect(looked.stdout).toContain(`${scratch}: left by a temporary cluster`)
    expect([processesOf(dir).length, existsSync(scratch)]).toEqual([1, true])
    const healed = await home.run(['doctor', '--yes'], {env: {TMPDIR: tmp}})
    expect(healed.stdout).toMatch(
      /^cluster default: n3 \(pid \d+\) killed with SIGKILL, down; data and ports are kept$/m,
    )
    expect(healed.stdout).toContain(`left-over: ${scratch} removed`)
    expect([processesOf(dir), existsSync(scratch)]).toEqual([[], false])
    expect((await home.run(['doctor'], {env: {TMPDIR: tmp}})).stdout).toMatch(/^cluster default +ok +stopped$/m)
  })
})
