// What a store does after an injected error, and after a recovery from a torn write.
import {describe, expect, it} from 'vitest'
import {adapterWith, hasCompiler, reasonsOf, withErrors} from './after-faults.setup.ts'
import {canTrace, searched} from './search.ts'

describe.runIf(canTrace && hasCompiler)('a store', {timeout: 180_000}, () => {
  it('has no verdict if it hangs although the disk works again', async () => {
    expect(reasonsOf(await withErrors('keeps-lock', 'write'))).toContain('no verdict')
  })

  it('fails if a large value makes it crash', async () => {
    expect((await searched({adapter: adapterWith('crashes-on-large')})).findings).toMatchObject([
      {harm: 'exit', requests: 1},
    ])
  })
})
