import {execa} from 'execa'
import {expect, it} from 'vitest'
import {programArgs} from '../../../src/base/package-root.ts'

/** Later versions do not print these lines. */
const isNode20 = process.versions.node.startsWith('20.')

it('the built node loads the modules of Node.js from their cached bytecode', async ({skip}) => {
  skip(!isNode20, 'needs Node.js 20')
  const options = {env: {NODE_DEBUG_NATIVE: 'CODE_CACHE'}, reject: false}
  // Without a configuration it ends when all is loaded.
  const {stderr} = await execa(process.execPath, programArgs('node'), options)
  expect(stderr).toMatch(/Code cache of crypto .*is accepted/)
  expect(stderr).not.toMatch(/Code cache of (net|tls) .*is rejected/)
})
