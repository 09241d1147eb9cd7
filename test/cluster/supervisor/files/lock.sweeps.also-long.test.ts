import {spawn} from 'node:child_process'
import {readdirSync, readFileSync, writeFileSync} from 'node:fs'
import {dirname, join} from 'node:path'
import {fileURLToPath} from 'node:url'
import {build} from 'esbuild'
import {beforeAll, describe, expect, it} from 'vitest'
import {turnAfter} from '../../../../src/cluster/supervisor/files/lock.ts'
import {outcome} from '../../../helpers/chronik.ts'
import {sized} from '../../../helpers/sized.ts'
import {tempDir} from '../../../helpers/temp-dir.ts'

const root = dirname(dirname(dirname(dirname(dirname(fileURLToPath(import.meta.url))))))
const RACERS = sized({ci: 3, long: 8})
const ROUNDS = sized({ci: 1, long: 4, large: 12})

/** Waits for the moment, takes the lock, says who has it, and holds it until its input ends. */
const RACER = `
import {takeLock} from './lock.mjs'
const [dir, at] = process.argv.slice(2)
while (Date.now() < Number(at));
const owner = takeLock(dir)
console.log(owner ? 'busy' : 'mine')
process.stdin.resume()
`

describe('lock', {timeout: 120_000}, () => {
  const dir = tempDir()

  beforeAll(async () => {
    await build({
      entryPoints: [join(root, 'src/cluster/supervisor/files/lock.ts')],
      outfile: join(dir, 'lock.mjs'),
      bundle: true,
      platform: 'node',
      format: 'esm',
      logLevel: 'silent',
    })
    writeFileSync(join(dir, 'racer.mjs'), RACER)
  })

  /** How many of the racers say that the lock is theirs. */
  async function race(place: string): Promise<number> {
    const at = Date.now() + 400
    const racers = Array.from({length: RACERS}, () =>
      spawn(process.execPath, [join(dir, 'racer.mjs'), place, String(at)], {stdio: ['pipe', 'pipe', 'inherit']}),
    )
    const ended = racers.map(outcome)
    // All have spoken before the first one ends: a dead owner is no owner.
    await Promise.all(racers.map(r => new Promise(resolve => r.stdout?.once('data', resolve))))
    for (const racer of racers) racer.stdin?.end()
    return (await Promise.all(ended)).filter(o => o.stdout === 'mine\n').length
  }

  for (let round = 1; round <= ROUNDS; round++) {
    it(`of processes that take it at the same moment one has it, round ${round}`, async () => {
      const place = tempDir(dir)
      expect(await race(place)).toBe(1)
      expect(readdirSync(place)).toEqual(['lock'])
    })
  }

  it('a lock whose owner is gone, or whose number is another process now, is taken over, once', async () => {
    const place = tempDir(dir)
    writeFileSync(join(place, 'lock'), JSON.stringify({pid: process.pid, startTime: 'another life'}))
    expect(await race(place)).toBe(1)
    expect(JSON.parse(readFileSync(join(place, 'lock'), 'utf8')).startTime).not.toBe('another life')
  })

  it('also where one died while it took it over', async () => {
    const [dead, next] = ['one life', 'another'].map(startTime => JSON.stringify({pid: process.pid, startTime}))
    for (let round = 0; round < sized({ci: 1, long: 2}); round++) {
      const place = tempDir(dir)
      const lock = join(place, 'lock')
      writeFileSync(lock, dead)
      writeFileSync(turnAfter(lock, dead), next)
      expect(await race(place)).toBe(1)
      expect(readdirSync(place)).toEqual(['lock'])
    }
  })
})
