import {fileURLToPath} from 'node:url'
import {describe, expect, it} from 'vitest'
import {shellWord} from '../../../../../src/base/shell-word.ts'
import {sampled} from '../../../../helpers/sized.ts'
import {canTrace, searched} from './search.ts'

const STORE = `sh ${shellWord(fileURLToPath(new URL('../../../../fixtures/adapters/store.sh', import.meta.url)))}`

describe.runIf(canTrace)('an adapter', {timeout: 120_000}, () => {
  it('passes with smaller values if a write refuses a large one', async () => {
    const only = {script: 'main', call: 'rename', fault: 'kill'} as const
    const {verdicts} = await searched({adapter: `${STORE} refuses-large`}, {only})
    expect(verdicts[0].result).toBe('pass')
  })

  it.each(
    sampled<[string, object]>([
      ['in-place', {cause: expect.stringMatching(/-in-place$/)}],
      ['cannot-reopen-large', {harm: 'exit', operations: []}],
      ['stale-file', {harm: 'unavailable'}],
    ]),
  )('fails with the bug %s', async (flaw, finding) => {
    const {findings} = await searched({adapter: `${STORE} ${flaw}`}, {only: {script: 'main', fault: 'kill'}})
    expect(findings).toMatchObject([finding])
  })
})
