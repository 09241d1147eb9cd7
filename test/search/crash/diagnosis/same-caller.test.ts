import {expect, it} from 'vitest'
import type {Caller} from '../../../../src/disk/source-lines/interpreters/frames.ts'
import {withInterpreterStacks} from '../../../../src/search/crash/diagnosis/interpreter-stacks.ts'
import {SameCaller} from '../../../../src/search/crash/diagnosis/same-caller.ts'
import type {Finding} from '../../../../src/search/crash/finding/finding.ts'
import type {HookedRun, HookedRunLimits} from '../../../../src/search/crash/subject.ts'
import {killAt, Timeline} from '../../../../src/search/crash/trace/timeline.ts'
import {historyOf} from '../trace.ts'

class Run extends Timeline {
  constructor(commands: readonly string[]) {
    super(new Map([[1, historyOf()]]))
    this.disks = new Map([[1, historyOf(...commands)]])
    this.phases.push({name: 'writes', fromMs: 0})
  }

  acknowledgements = () => []
  idsIn = () => []
}

/** A command of the hooked run ends with `@`, the lines of its stack, and perhaps `/` and its thread. */
function linesIn(original: string[], hooked: string[], isComplete = true): string[] {
  const [ours, timeline] = [new Run(original), new Run(hooked.map(one => one.split(' @')[0]))]
  const callers = timeline.ownSteps(1).map(({operation}, at) => {
    const [lines, thread] = hooked[at].split(' @')[1].split('/')
    const frames = (lines.match(/\d+/g) ?? []).map(line => ({runtime: 'python', function: 'f', line: +line}) as const)
    const caller: Caller = {frames, thread: thread ? +thread : undefined}
    return [operation, caller] as const
  })
  const same = new SameCaller(ours, {timeline, callers: new Map(callers), reachedMs: isComplete ? Infinity : undefined})
  return ours.ownSteps(1).map(({operation}) =>
    same
      .framesOf(operation)
      .map(({line}) => line)
      .join('<'),
  )
}

const WRITES = ['create log', 'write log 0 x', 'write log 1 x', 'write log 2 x', 'write log 3 x']
const withLines = (commands: string[], lines: string[]): string[] => commands.map((one, at) => `${one} @${lines[at]}`)

it('matches by position in a run with the same operations', () => {
  const lines = ['1', '2', '3<8', '4', '5']
  expect(linesIn(WRITES, withLines(WRITES, lines))).toEqual(lines)
})

it('gives only the frames on which similar operations agree once the runs differ', () => {
  const hooked = (...lines: string[]): string[] => ['mkdir new @9', ...withLines(WRITES, lines)]
  const original = [...WRITES, 'write log 4 longer', 'write log 10 x']
  expect(linesIn(original, hooked('1', '2', '3<7', '3<8', '5'))[5]).toBe('3')
  expect(linesIn(original, hooked('1', '2', '3', '4', '5'))[5]).toBe('')
})

it('tells the uses of a site apart by what happens to the file before and after', () => {
  const original = ['create log', 'write log 0 x', 'truncate log 0', 'fsync log']
  const hooked = ['create log @1', 'write log 0 x @2', 'truncate log 0 @3', 'write log 0 x @2', 'fsync log @4']
  expect(linesIn(original, hooked)).toEqual(['1', '2', '', ''])
})

it('takes no similar operation from a run that has failed', () => {
  const hooked = withLines(WRITES, ['1', '2', '2', '2', '2'])
  const original = [...WRITES, ...Array.from({length: 4}, () => 'write log 4 x')]
  expect(linesIn(original, hooked)[6]).toBe('2')
  expect(linesIn(original, hooked, false)).toEqual(['1', '2', '2', '', '', '', '', '', ''])
})

it('replaces a missing stack only with one of the same thread', () => {
  const lineWith = (missing: string): string => linesIn(WRITES, withLines(WRITES, ['1', '2', missing, '3/1', '4']))[2]
  expect(['/1', '/2', ''].map(lineWith)).toEqual(['3', '', ''])
})

it('repeats a script as far as its first finding, and at most once more', async () => {
  const original = new Run(WRITES)
  const steps = original.ownSteps(1)
  for (const {operation} of steps) operation.stack = {id: '', frames: [{module: '/bin/python3.13', address: 1}]}
  const asked: number[] = []
  async function repeatWithHooks(_: Timeline, {untilMs}: HookedRunLimits): Promise<HookedRun> {
    asked.push(untilMs)
    const timeline = new Run(WRITES.slice(0, original.disk(1).cutAt(untilMs)))
    const callerAt = (line: number): Caller => ({frames: [{runtime: 'python', function: 'f', line}]})
    const callers = new Map(timeline.ownSteps(1).map(({operation, index}) => [operation, callerAt(index)]))
    return {timeline, callers, reachedMs: untilMs}
  }
  for (const step of [1, 0, 3, 4].map(at => steps[at])) {
    const finding = {subject: {repeatWithHooks}, state: killAt(original, 1, step.operation.endedMs)}
    const {stacks} = await withInterpreterStacks(finding as Finding, {msForStacks: 1})
    expect(stacks?.get(step)?.frames.at(-1)).toMatchObject({line: step.index})
  }
  expect(asked).toEqual([steps[1].operation.endedMs, Infinity])
})
