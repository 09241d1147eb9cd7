import {describe, expect, it} from 'vitest'
import {headlineOf} from '../../../../src/search/crash/finding/describe.ts'
import {sized} from '../../../helpers/sized.ts'
import {searched, store} from '../fake-program.ts'
import {BUGS} from './store-bugs.ts'

describe.each(sized({ci: BUGS.filter((_, at) => at % 4 === 0), long: [...BUGS]}))('%j', (bugs, cause, call, file) => {
  it(`is one finding, ${cause}, and the search covers every site`, async () => {
    const {causes, findings, search} = await searched(store(...bugs), {forMs: 250_000})
    expect(causes).toEqual([cause])
    expect(findings[0].repeats).toEqual({tried: 3, failed: 3})
    for (const name of [call, file]) expect(headlineOf(findings[0])).toContain(name)
    expect(search.ledger.pending).toBe(0)
  })
})
