import {expect, it} from 'vitest'
import {lastLines} from '../../src/report/last-line.ts'

const loss = {permitted: true, summary: ''}

it.each([
  [{result: 'pass'}, 'PASS'],
  [{result: 'pass', loss}, 'LOST'],
  [{result: 'fail', loss}, 'FAIL'],
  [{result: 'unknown', loss}, 'UNKNOWN'],
  [{result: 'unknown', partial: true}, 'PARTIAL'],
] as const)('the last line of %j begins with %s at any width, and no part is lost', (ended, word) => {
  const parts = ['80 passed, 0 failed, 0 unknown', false, 'not tested: crash during an election'] as const
  for (const columns of [undefined, 80, 50, 20]) {
    const lines = lastLines(ended, parts, columns)
    expect(lines.at(-1)?.split(':')[0]).toBe(word)
    expect(lines.filter(line => line.length > (columns ?? Infinity))).toEqual([])
    for (const part of [parts[0], parts[2]]) expect(lines.join(' ')).toContain(part)
  }
})
