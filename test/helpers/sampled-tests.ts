import {it, type TestFunction} from 'vitest'
import {sampled} from './sized.ts'

/** An `it` for slow tests that are no table. It defines those that `sampled` chooses, so it needs three or more. */
export function sampledTests(): (title: string, test: TestFunction, timeoutMs?: number) => void {
  let count = 0
  return (title, test, timeoutMs) => {
    if (sampled([0, 1, 2]).includes(count++ % 3)) it(title, test, timeoutMs)
  }
}
