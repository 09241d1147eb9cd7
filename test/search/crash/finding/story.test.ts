import {expect, it} from 'vitest'
import {Image} from '../../../../src/disk/power-loss/states/image.ts'
import {trialsFor} from '../../../../src/search/crash/diagnosis/threads.ts'
import {fileWords} from '../../../../src/search/crash/finding/file-words.ts'
import type {Finding} from '../../../../src/search/crash/finding/finding.ts'
import {requestLines} from '../../../../src/search/crash/finding/requests.ts'
import {CommandTimeline} from '../../../../src/search/crash/subjects/directory/command-timeline.ts'
import {endOf, type SentRequest} from '../../../../src/search/crash/trace/timeline.ts'
import {historyOf} from '../trace.ts'

const timelineOf = (...commands: string[]) =>
  Object.assign(new CommandTimeline(new Image()), {disks: new Map([[1, historyOf(...commands)]])})

it('calls a file by its pattern, or else by the kind of its name', () => {
  const wordsFor = (path: string) => fileWords(historyOf('mkdir wal', `create ${path}`).steps[1])
  expect(wordsFor('00000001.log')).toBe('*.log')
  expect(['00000001', 'wal/00000001', 'tmpqz_xwvbn'].map(wordsFor)).toMatchInlineSnapshot(`
    [
      "a numbered file",
      "a numbered file in wal",
      "a file with a generated name",
    ]
  `)
})

it.each([
  ['a request', 5],
  ['a read', 12],
])('a long story keeps an error that %s has met', (_, firstBeganMs) => {
  const timeline = timelineOf('create f', 'write f 0 a!')
  timeline.disk(1).steps[1].operation.isInjected = true
  const requests = Array.from({length: 40}, (__, nth): SentRequest => {
    const beganMs = firstBeganMs + 10 * nth
    return {request: `put k${nth}`, response: 'ok', beganMs, endedMs: beganMs + 10}
  })
  Object.assign(timeline, {injected: {fault: 'error', node: 1}, requestsBy: () => requests})
  const lines = requestLines({state: endOf(timeline), violation: {}} as Finding)
  expect([lines.filter(line => line.includes('EIO')).length, lines.length < 20]).toEqual([1, true])
})

it.each([
  [['main', 'main'], false],
  [['main', 'flusher'], true],
])('a run whose stacks begin at %j is repeated: %s', (roots, isRepeated) => {
  const timeline = timelineOf('create a', 'create b')
  for (const [nth, {operation}] of timeline.disk(1).steps.entries())
    operation.stack = {id: `${nth}`, frames: [{runtime: 'jvm', function: `org.example.Store.${roots[nth]}`}]}
  expect(trialsFor(timeline) > 1).toBe(isRepeated)
})
