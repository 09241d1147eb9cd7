import {expect, it} from 'vitest'
import {FailedByItself, mayTraceAgain, Untraceable} from '../../../src/search/crash/subject.ts'

it.each([
  [new Untraceable('no leader in time'), true],
  [new FailedByItself('exit', 'n1 exits: listen tcp 127.0.0.1:2379: bind: address already in use'), true],
  [new FailedByItself('exit', "n1 exits: code: 'EADDRINUSE'"), true],
  [new FailedByItself('exit', 'n1 exits: panic: tocommit(9) is out of range'), false],
  [new FailedByItself('wrong-data', 'n1 serves "address already in use"'), false],
  [new Error('a bug'), false],
])('a trace that ends with %s is repeated: %s', (error, isRepeated) => {
  expect(mayTraceAgain(error)).toBe(isRepeated)
})
