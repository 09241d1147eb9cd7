// A pass shows that it could have failed.
import {describe, expect, it} from 'vitest'
import {canTrace, searched} from './search.ts'

const setup = 'echo old > f'
const STRICT = 'v=$(cat f); [ "$v" = new ] || { [ "$v" = old ] && ! grep -q saved; }'
const REPLACE = 'echo new > t && sync t && mv t f && sync . && echo saved'

describe.runIf(canTrace).each([
  [{run: 'echo new > f', check: 'true'}, {emptied: 'passes'}],
  [
    {setup, run: REPLACE, check: '[ -e f ]'},
    {emptied: 'passes', withoutSyncs: 'passes'},
  ],
])('the test %j, which rejects no control state,', (command, sensitivity) => {
  it('is unknown', async () => {
    const {result, coverage} = await searched(command)
    expect([result, coverage?.sensitivity]).toEqual(['unknown', {...sensitivity, withoutChanges: 'passes'}])
  })

  it('passes if any loss is acceptable', async () => {
    const {result, verdicts} = await searched(command, {allowsDataLoss: true})
    expect([result, verdicts.some(one => one.warning)]).toEqual(['pass', false])
  })
})

describe.runIf(canTrace)('a command that passes', () => {
  it.each([
    [{setup, run: 'echo a > g && sync g', check: 'grep -q old f'}, {emptied: 'fails', withoutSyncs: 'passes'}, 1],
    [{setup, run: 'echo a > g', check: 'grep -q old f'}, {emptied: 'fails'}, 0],
  ])('%j has the controls %j, and %i warnings', async (command, sensitivity, warnings) => {
    const {result, coverage, verdicts, findings} = await searched(command)
    expect([result, findings, coverage?.sensitivity]).toEqual(['pass', [], {...sensitivity, withoutChanges: 'passes'}])
    expect(verdicts.filter(one => one.warning)).toHaveLength(warnings)
  })

  it('says which of its syncs are needed, if it has a time limit', async () => {
    const {coverage, verdicts} = await searched({setup, check: STRICT, run: `${REPLACE} && sync f`}, {forMs: 120_000})
    const syncs = coverage?.sites.flatMap(({file, withoutSync}) => (withoutSync ? `${file} ${withoutSync}` : []))
    expect(syncs?.sort()).toEqual(['data fails', 'f passes', 't fails'])
    expect([coverage?.sensitivity?.withoutSyncs, verdicts.some(one => one.warning)]).toEqual(['fails', false])
  })
})
