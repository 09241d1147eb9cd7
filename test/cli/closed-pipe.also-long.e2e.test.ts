import {once} from 'node:events'
import {afterAll, beforeAll, describe, expect, it} from 'vitest'
import {Home} from '../helpers/chronik.ts'
import {sized} from '../helpers/sized.ts'

const home = new Home()
afterAll(() => home.remove())

/** Returns the exit code of a command whose reader has closed both output pipes before the first line. */
async function exitCodeWithoutReader(command: string): Promise<number> {
  const child = home.start(command.split(' '))
  child.stdout?.destroy()
  child.stderr?.destroy()
  const [code] = await once(child, 'exit')
  return code
}

it('a simulation that fails exits 1 although nobody reads its output', async () => {
  expect(await exitCodeWithoutReader('sim --plant ignore-hardstate --seeds 1..2 --for 5s --jobs 1')).toBe(1)
})

it('a usage error exits 2 although nobody reads its message', async () => {
  expect(await exitCodeWithoutReader('wal verify --no-such-flag')).toBe(2)
})

describe('on a cluster', () => {
  beforeAll(async () => {
    await home.ok('cluster', 'up', '--nodes', '1', '--new-ports')
    expect((await home.run(['produce', 'orders'], {input: 'first\n'})).code).toBe(0)
  })

  const endless = [
    'events --follow',
    'logs --follow',
    'cluster status --watch',
    'wal dump --follow',
    'consume orders --from-beginning',
  ]
  it.each(
    sized({ci: endless.slice(0, 1), long: endless}),
  )('`%s`, which has no end, exits 0 when its reader has left', async command => {
    expect(await exitCodeWithoutReader(command)).toBe(0)
  })

  const ending = ['hardstate --history', 'wal verify', 'load --for 1s']
  it.each(
    sized({ci: ending.slice(0, 1), long: ending}),
  )('`%s` reaches its end although nobody reads its output', async command => {
    expect(await exitCodeWithoutReader(command)).toBe(0)
  })
})
