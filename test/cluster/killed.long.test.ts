import {cpSync, existsSync, mkdirSync, readdirSync, readFileSync, utimesSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {afterAll, describe, expect, it} from 'vitest'
import {SeededRandom} from '../../src/base/random.ts'
import {Home, outcome} from '../helpers/chronik.ts'
import {commandsOf, errorOf, jsonLines} from '../helpers/cluster-commands.ts'
import {until} from '../helpers/nodes.ts'
import {noneLeft, processesOf} from '../helpers/processes.ts'
import {sampled, sized} from '../helpers/sized.ts'

const SEED = '5e1f'
const MOMENTS = 10
const TRIED_MOMENTS = sampled(sized({long: [1, 5, 8], large: [...Array(MOMENTS).keys()]}))
/** The whole of a start on a quiet machine; on a busy one the moments lie nearer to its beginning, which is as good. */
const START_MS = 1_200

const soon = (ms: number): Promise<void> => new Promise(resolve => setTimeout(resolve, ms))

describe('cluster up, killed at any moment', {timeout: 240_000}, () => {
  const home = new Home()
  const {refusal, rows, snapshot} = commandsOf(home)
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
    it(`the supervisor dies after ${moment} ms: no node is left, the next up works, nothing foreign is gone`, async () => {
      const dir = begun(`s${i}`)
      const child = home.start(['cluster', 'up', '--new-ports', '--dir', dir, '--json'])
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
      if (up.code !== 0)
        expect(errorOf(up)).toMatchObject({exitCode: 5, message: expect.stringContaining('supervisor')})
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
    await home.ok('cluster', 'up', '--new-ports')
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
    const doctor = async (...flags: string[]) =>
      jsonLines((await home.run(['doctor', '--json', ...flags], {env: {TMPDIR: tmp}})).stdout)
    expect(await doctor()).toContainEqual(expect.objectContaining({what: 'left-over', dir: scratch}))
    expect([processesOf(dir).length, existsSync(scratch)]).toEqual([1, true])
    const healed = (await doctor('--yes')).filter(row => row.healed)
    expect(healed.map(({what}) => what).sort()).toEqual(['cluster default', 'left-over'])
    expect([processesOf(dir), existsSync(scratch)]).toEqual([[], false])
    expect(await doctor()).toContainEqual(expect.objectContaining({what: 'cluster default', state: 'ok'}))
  })

  it('a paused node outlives its supervisor, is listed by doctor, and is ended by the next up or down', async () => {
    const dir = join(home.clusters, 'default')
    const leavePaused = async (node: number): Promise<number | undefined> => {
      await home.ok('pause', `${node}`)
      const {pid} = (await snapshot()).nodes[node - 1]
      process.kill(JSON.parse(readFileSync(join(dir, 'supervisor.json'), 'utf8')).pid, 'SIGKILL')
      await until(async () => processesOf(dir).length === 1, {what: 'one left', withinMs: 15_000})
      return pid
    }
    await home.ok('cluster', 'up', '--new-ports')
    const paused = await leavePaused(2)
    expect(await refusal('kill --leader')).toMatchObject({code: 'CHRONIK_NOT_UP', exitCode: 5})
    expect((await rows('doctor')).find(({what}) => what === 'cluster default')).toMatchObject({
      state: 'note',
      seen: expect.stringMatching(`n2.*${paused}.*SIGSTOP`),
      next: expect.stringContaining('cluster down'),
    })
    await home.ok('cluster', 'up')
    expect(processesOf(dir).map(p => p.pid)).not.toContain(paused)
    expect((await home.ok('events')).stdout).toMatch(new RegExp(`n2.*${paused}.*SIGKILL`))
    await leavePaused(1)
    expect(await rows('cluster down')).toMatchObject([{stopped: [1]}])
    expect(processesOf(dir)).toEqual([])
  })
})
