import {describe, expect, it} from 'vitest'
import type {SelfTest} from '../../src/broker/sim/self-test.ts'
import {selfTestFailed, selfTestText} from '../../src/cli/render/sim-self-test.ts'

const CHECKS = [
  {id: 'one-vote-per-term', holds: 'one vote a term'},
  {id: 'one-leader-per-term', holds: 'one leader a term'},
  {id: 'synced-before-use', holds: 'nothing is promised before it is synced'},
]

const green: SelfTest = {
  plants: [
    {
      id: 'R01',
      name: 'vote-before-sync',
      named: ['one-vote-per-term', 'one-leader-per-term'],
      fired: {'synced-before-use': 1, 'one-vote-per-term': 12},
      seeds: 12,
      caught: true,
    },
    {
      id: 'R12',
      name: 'half',
      named: ['one-leader-per-term'],
      fired: {'one-leader-per-term': 3},
      seeds: 3,
      caught: true,
    },
  ],
  controls: [{name: 'synced-twice', change: 'every file is synced twice', seeds: 50, acknowledged: 900}],
  vacuous: [],
  medianSeeds: 12,
}

describe('chronik sim --self-test', () => {
  it('prints for each planted bug the expected checks that have found it', () => {
    expect(selfTestText(green, CHECKS, false)).toMatchInlineSnapshot(`
      "PLANT                    SEEDS  BY
      R01    vote-before-sync     12  one-vote-per-term
      R12    half                  3  one-leader-per-term

      CONTROL       SEEDS          WHAT IT CHANGES
      synced-twice     50  passed  every file is synced twice

      PASS  2 of 2 planted bugs caught by an expected check, median 12 seeds; 1 of 1 controls passed; 0 vacuous checks; 65 seeds"
    `)
    expect(selfTestFailed(green)).toBe(false)
  })

  it('fails when a bug escaped, a control is accused or a check is vacuous', () => {
    const [r01] = green.plants
    const escaped: SelfTest = {
      ...green,
      plants: [{...r01, fired: {'synced-before-use': 1}, seeds: 1_000, caught: false}],
    }
    const accused: SelfTest = {
      ...green,
      controls: [{...green.controls[0], accused: {seed: 7, check: 'leader-elected', text: 'nobody serves'}}],
    }
    const vacuous: SelfTest = {...green, vacuous: ['one-leader-per-term']}
    for (const [name, result] of Object.entries({escaped, accused, vacuous})) {
      expect(selfTestFailed(result)).toBe(true)
      expect(selfTestText(result, CHECKS, false)).toMatchSnapshot(name)
      expect(selfTestText(result, CHECKS, false)).toContain('FAIL  ')
    }
  })
})
