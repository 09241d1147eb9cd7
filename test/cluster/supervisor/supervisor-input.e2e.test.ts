import {join} from 'node:path'
import {execa} from 'execa'
import {expect, it} from 'vitest'
import {programArgs} from '../../../src/base/package-root.ts'

it('the supervisor waits for engine options that arrive after it has started', async () => {
  const order = {dir: join(process.execPath, 'not-a-folder'), request: {}}
  // The immediate runs after the program's synchronous part.
  const announce = "setImmediate(() => console.log('started')); require(process.argv[1])"
  const [flag, program] = programArgs('supervisor')
  const child = execa(process.execPath, [flag, '-e', announce, program, JSON.stringify(order)], {
    stdio: ['pipe', 'pipe', 'pipe', 'pipe'],
    reject: false,
  })
  child.stdout.once('data', () => child.stdin.end('{}'))
  const {stderr, stdio} = await child
  expect(stderr).toBe('')
  expect(JSON.parse(stdio[3])).toMatchObject({
    failed: {exitCode: 4, message: expect.stringContaining(process.execPath)},
  })
})
