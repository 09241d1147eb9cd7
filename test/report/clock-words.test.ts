import {expect, it} from 'vitest'
import {clockAdvice, clockWords} from '../../src/report/clock-words.ts'
import type {Report} from '../../src/report/report.ts'

const report = (fields: Partial<Report>) => ({tookMs: 20_000, result: 'pass', ...fields}) as Report

it('names the flag that keeps real time, only for a failure on a clock that the user has let skip', () => {
  expect(clockAdvice(report({result: 'fail', skippedMs: 30, skippedByOptIn: true}))).toContain('--no-shortcuts')
  expect(clockAdvice(report({skippedMs: 30, skippedByOptIn: true}))).toBeUndefined()
  expect(clockAdvice(report({result: 'fail', skippedMs: 30}))).toBeUndefined()
})

it('names the field, and the files that lack it', () => {
  expect(clockAdvice(report({mostlyIdle: {files: ['mine.ts', 'lab.ts']}}))).toMatch(/skipsIdleTime.*mine\.ts.*lab\.ts/)
})

it('tells a clock that has skipped a little before an obstacle from one that has not skipped', () => {
  const [none, little] = [0, 300].map(skippedMs => clockWords(report({skippedMs, whyRealTime: 'x uses a timerfd'})))
  expect(little).not.toEqual(none)
})
