import {afterAll, beforeAll, describe, expect, it} from 'vitest'
import {Home, outcome} from '../helpers/chronik.ts'

describe('produce: no line is lost or changed on its way in', {timeout: 60_000}, () => {
  const home = new Home()

  beforeAll(async () => {
    await home.ok('cluster', 'up', '--new-ports')
  }, 60_000)

  afterAll(() => home.remove(), 60_000)

  const create = (topic: string) => home.ok('topic', 'create', topic, '--partitions', '1')
  const read = async (topic: string, max: number): Promise<string[]> => {
    const {stdout} = await home.ok('consume', topic, '--from-beginning', '--max', `${max}`, '--timeout', '20s')
    return stdout.trimEnd().split('\n')
  }

  it('lines of a pipe that stays open are sent as they come, and after Ctrl-C those that had come', async () => {
    await create('live')
    const pipe = home.start(['produce', 'live'])
    const ended = outcome(pipe)
    pipe.stdin?.write('1\n2\n')
    expect(await read('live', 2)).toEqual(['1', '2'])
    pipe.stdin?.write('3\n4\nhal')
    expect(await read('live', 4)).toEqual(['1', '2', '3', '4'])
    pipe.kill('SIGINT')
    const {code, stderr} = await ended
    // The line that had no end yet is nobody's record: that is said.
    expect([code, stderr]).toEqual([130, 'Interrupted: 4 lines are written, 1 is not.\n'])
  })

  it('batches are as large as the topic takes them, whatever the number of lines', async () => {
    await create('long')
    const line = 'x'.repeat(3_000)
    const {code, stdout} = await home.run(['produce', 'long', '--json'], {input: `${line}\n`.repeat(1_000)})
    expect([code, JSON.parse(stdout).records]).toEqual([0, 1_000])
  })

  it('a line that alone is too long is named, with the limit and how many were written before it', async () => {
    await create('short')
    const input = `a\nb\n${'x'.repeat(2_000_000)}\nc\n`
    const {code, stdout, stderr} = await home.run(['produce', 'short'], {input})
    expect([code, stdout]).toEqual([5, ''])
    expect(stderr).toMatch(
      /^Line 3 has 2,000,000 bytes; record batches of short are limited to [\d,]+ \(max.message.bytes\)/,
    )
    expect(stderr).toContain('Written before it: 2;')
    expect(await read('short', 2)).toEqual(['a', 'b'])
  })

  it('with acks=0 every line that is said to be sent is there', async () => {
    await create('told')
    const {code, stdout} = await home.run(['produce', 'told', '--acks', '0', '--json'], {input: 'a\nb\nc\n'})
    expect([code, JSON.parse(stdout).records]).toEqual([0, 3])
    expect(await read('told', 3)).toEqual(['a', 'b', 'c'])
  })
})
