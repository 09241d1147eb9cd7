// A server that stores its data in its working directory.
import {expect, it} from 'vitest'
import {EXIT} from '../../../src/base/errors.ts'
import {check, IN_NODE_DIR, writeEngine} from './engine-cwd.setup.ts'

it('fails engine check, unless cwd is the directory of its node', async () => {
  expect(await check(writeEngine('correct'))).toEqual({code: EXIT.failed, failed: ['data']})
  expect(await check(writeEngine('correct', IN_NODE_DIR))).toEqual({code: EXIT.ok, failed: []})
})
