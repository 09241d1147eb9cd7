import {afterAll, beforeAll, describe, expect, it} from 'vitest'
import {Home, outcome} from '../helpers/chronik.ts'

describe('produce: no line is lost or changed on its way in', {timeout: 60_000}, () => {
  const home = new Home()

  beforeAll(async () => {
    await home.ok('cluster', 'up', '--new-ports', '-n', '1')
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
    expect([code, stderr]).toEqual([130, expect.stringMatching(/^\D+4\D+1\D+$/)])
  })
})
