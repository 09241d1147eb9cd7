import {describe, expect, it} from 'vitest'
import {ENGINE, home, inMode, LAB} from './own-client.setup.ts'

describe('an engine with its own client', {timeout: 600_000}, () => {
  it('serves the client commands, and the others refuse', async () => {
    const run = (line: string, options = {}) => home.run(line.split(' '), options)
    const failure = (code: number, text: string) => ({code, stderr: expect.stringContaining(text)})
    expect(await home.run(['cluster', 'up', '--engine', ENGINE, '--new-ports'])).toMatchObject({code: 0})
    expect(await run('topic create t --partitions 2')).toMatchObject({code: 0})
    expect(await run('produce t', {input: 'a\nb\nc\n'})).toMatchObject({code: 0})
    expect((await run('consume t --from-beginning --max 3')).stdout.trim().split('\n').sort()).toEqual(['a', 'b', 'c'])
    expect(await run('consume other')).toMatchObject(failure(5, 'other'))
    expect(await run('topic ls')).toMatchObject(failure(2, 'Kafka'))
    expect(await run('load --rate 50 --for 3s')).toMatchObject({code: 0})
    expect(await run('load --for 3s', inMode('faulty-client'))).toMatchObject(failure(3, 'append()'))
  })

  it.each([
    ['lossy', 1, /^FAIL .*LOST/m],
    ['faulty-client', 3, /append\(\).*'ok'/s],
  ])('a lab in mode %s exits with %i', async (mode, expected, output) => {
    const {code, stderr, stdout} = await home.run(['verify', LAB, '--engine', ENGINE], inMode(mode))
    expect(stdout + stderr).toMatch(output)
    expect(code, stdout).toBe(expected)
  })
})
