// What a store does after an injected error, and after a recovery from a torn write.
import {describe, expect, it} from 'vitest'
import {adapterWith, hasCompiler, reasonsOf, withErrors} from './after-faults.setup.ts'
import {canTrace, searched} from './search.ts'

describe.runIf(canTrace && hasCompiler)('a store', {timeout: 180_000}, () => {
  it('has no verdict if it hangs although the disk works again', async () => {
    expect(reasonsOf(await withErrors('keeps-lock', 'write'))).toContain('no verdict')
  })

  it('fails with a short example if it takes an unreadable log for an empty one', async () => {
    const only = {script: 'main', call: 'read', file: 'log', fault: 'error'} as const
    expect((await searched({adapter: adapterWith('unreadable-is-empty')}, {only})).findings).toMatchObject([
      {cause: 'read-error-ignored', file: 'log', harm: 'loss'},
    ])
  })

  it('fails if a large value makes it crash', async () => {
    expect((await searched({adapter: adapterWith('crashes-on-large')})).findings).toMatchObject([
      {harm: 'exit', requests: 1},
    ])
  })
})
