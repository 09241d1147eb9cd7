import {execa} from 'execa'
import {expect, it} from 'vitest'
import {programArgs} from '../../src/base/package-root.ts'

const LIMIT = '--max-old-space-size=200'
/** Later versions do not say which bytecode they accept. */
const isNode20 = process.versions.node.startsWith('20.')

it.runIf(isNode20)(
  'the host of a lab loads the modules of Node.js from their bytecode, despite a heap flag',
  async () => {
    const options = {env: {NODE_DEBUG_NATIVE: 'CODE_CACHE'}, input: ''}
    const {stderr} = await execa(process.execPath, [LIMIT, ...programArgs('suite-host')], options)
    expect(stderr).toMatch(/Code cache of crypto .*is accepted/)
  },
)

it('the limit of its heap stays', async () => {
  const print = 'console.log(process.getBuiltinModule("v8").getHeapStatistics().heap_size_limit)'
  const atExit = `--import=data:text/javascript,process.on("exit", () => ${print})`
  const host = await execa(process.execPath, [LIMIT, atExit, ...programArgs('suite-host')], {input: ''})
  const plain = await execa(process.execPath, [LIMIT, '-e', print])
  expect(host.stdout).toBe(plain.stdout)
})
