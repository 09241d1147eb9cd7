import {describe, expect, it} from 'vitest'
import {ENGINE, home, inMode} from './own-client.setup.ts'

describe('an engine with its own client', {timeout: 600_000}, () => {
  it('serves the client commands, and the others refuse', async () => {
    const run = (line: string, options = {}) => home.run(line.split(' '), options)
    const failure = (code: number, text: string) => ({code, stderr: expect.stringContaining(text)})
    expect(await home.run(['cluster', 'up', '--engine', ENGINE, '--new-ports'])).toMatchObject({code: 0})
    expect((await run('topic create t --partitions 2')).stdout).toContain('created t, 2 partitions')
    expect(await run('produce t', {input: 'a\nb\nc\n'})).toMatchObject({code: 0})
    expect((await run('consume t --from-beginning --max 3')).stdout.trim().split('\n').sort()).toEqual(['a', 'b', 'c'])
    expect(await run('consume other')).toMatchObject(failure(5, 'No topic other.'))
    expect(await run('topic ls')).toMatchObject(failure(2, "needs Kafka's protocol"))
    expect(await run('load --rate 50 --for 3s')).toMatchObject({code: 0})
    expect(await run('load --for 3s', inMode('faulty-client'))).toMatchObject(failure(3, "append() returned 'ok'"))
  })
})
