import {join} from 'node:path'
import {expect, it} from 'vitest'
import {packageRoot} from '../../src/base/package-root.ts'

const {KINDS, speedUp} = await import(join(packageRoot(), 'scripts/bench/verdict-rows.mjs'))

const searched = (allSitesMs?: number, wasCut = false) => ({wallMs: 900, wasCut, report: {times: {allSitesMs}}})
const changed = (leaderChanges: number, wallMs: number) => ({wallMs, report: {rapidFaults: {leaderChanges}}})
const recovered = (closed: number, wallMs: number) => ({wallMs, report: {closed, required: 66}})

it.each([
  ['search', searched(100), searched(400), /^4\.0 x/],
  ['search', searched(100), searched(undefined, true), /^more than 9\.0 x/],
  ['search', searched(100), searched(undefined), /^unknown/],
  ['search', searched(undefined, true), searched(400), /^unknown/],
  ['leaders', changed(20, 100), changed(10, 150), /^3\.0 x/],
  ['recovery', recovered(66, 10), recovered(66, 25), /^2\.5 x/],
  ['recovery', recovered(65, 10), recovered(66, 25), /^unknown/],
  ['recovery', {wallMs: 1}, recovered(66, 25), /^unknown/],
])('a ratio of %s rests only on work that was done (%#)', (kind, now, old, ratio) => {
  expect(speedUp(KINDS[kind], [now], [old])).toMatch(ratio)
})
