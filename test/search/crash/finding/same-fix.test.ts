import {expect, it} from 'vitest'
import type {CallStack} from '../../../../src/base/contracts/source-lines.ts'
import {Image} from '../../../../src/disk/power-loss/states/image.ts'
import {CAUSES, type CauseName} from '../../../../src/search/crash/diagnosis/causes.ts'
import {culprit, type Pattern} from '../../../../src/search/crash/diagnosis/patterns.ts'
import {codeLines, codeOf} from '../../../../src/search/crash/finding/code.ts'
import {describeLosses} from '../../../../src/search/crash/finding/describe.ts'
import type {Finding} from '../../../../src/search/crash/finding/finding.ts'
import {groupedByFix} from '../../../../src/search/crash/finding/same-fix.ts'
import {CommandTimeline} from '../../../../src/search/crash/subjects/directory/command-timeline.ts'
import {withPowerLoss} from '../../../../src/search/crash/trace/state-losses.ts'
import {killAt} from '../../../../src/search/crash/trace/timeline.ts'
import {historyOf} from '../trace.ts'

/** `frames`: `save:3 put:9`. Each ten lines are in one file. */
function findingAt(frames: string, cause: Pattern & CauseName = 'not-synced', path = 'f', harm = 'exit') {
  const disk = historyOf(`create ${path}`, `write ${path} 0 a`, `write ${path} 1 b`, `fsync ${path}`)
  const step = disk.steps[2]
  const named = frames.split(' ').flatMap(frame => {
    const [name, line] = frame.split(':')
    const file = `Store${Math.floor(+line / 10)}.java`
    return name ? {runtime: 'jvm' as const, function: `org.example.Store.${name}`, file, line: +line} : []
  })
  step.operation.stack = {id: frames, frames: named} satisfies CallStack
  const timeline = Object.assign(new CommandTimeline(new Image()), {disks: new Map([[1, disk]])})
  return {
    state: killAt(timeline, 1, step.operation.endedMs),
    culprit: culprit(cause, step),
    cause: {remedy: cause, ...CAUSES[cause]},
    violation: {harm},
  } as unknown as Finding
}

it.each([
  ['one file, and the same line from other callers', [findingAt('save:3 put:9'), findingAt('save:3 delete:20')], 1],
  ['other files, and the same stack', [findingAt('save:3 put:9'), findingAt('save:3 put:9', 'not-synced', 'g')], 1],
  ['other files, and other callers', [findingAt('save:3 log:9'), findingAt('save:3 index:8', 'not-synced', 'g')], 2],
  ['two lines of one rewrite', [findingAt('a:3', 'created-in-place'), findingAt('a:4', 'rewritten-in-place')], 1],
  ['rewrites in two functions', [findingAt('a:3', 'created-in-place'), findingAt('b:8', 'rewritten-in-place')], 2],
  ['other callers of one I/O layer', [findingAt('write:3 log:12'), findingAt('write:3 manifest:24')], 2],
  ['other lines', [findingAt('save:3'), findingAt('save:4')], 2],
  ['other causes', [findingAt('save:3'), findingAt('save:3', 'error-ignored')], 2],
  ['no lines, and other files', [findingAt(''), findingAt('', 'not-synced', 'g')], 2],
  ['other harm from the writer', [findingAt('a:3'), findingAt('a:3', 'not-synced', 'f', 'loss')], 1],
  ['other harm in the recovery', [findingAt('a:3', 'not-atomic'), findingAt('a:3', 'not-atomic', 'f', 'loss')], 2],
])('findings with %s', (_, findings, groups) => {
  expect(groupedByFix(findings, () => 'fail')).toHaveLength(groups)
})

it('leads a group with its mildest fault', () => {
  const [kill, other] = [findingAt('save:3'), findingAt('save:3')]
  const state = withPowerLoss(other.state, {loses: 'everything', fileSystem: 'ext4'}, [1])!
  const powerLoss = {...other, state}
  expect(groupedByFix([powerLoss, kill], () => 'fail')).toEqual([[kill, powerLoss]])
})

it('keeps a failure apart from a warning at its line', () => {
  const findings = [findingAt('save:3'), findingAt('save:3')]
  expect(groupedByFix(findings, one => findings.indexOf(one))).toHaveLength(2)
})

it.each([
  ['write:1 write:2 writePending:3 flush:4 newManifest:15 commit:16 main:17', [4, 15, 16]],
  ['write:1 put:12 main:13', [1, 12, 13]],
  ['write:1 flush:2 append:3 put:4 main:5', [1, 2, 3]],
])('of the frames %s, shows the lines %j', (frames, lines) => {
  expect(codeOf(findingAt(frames))[0].frames.map(({line}) => line)).toEqual(lines)
})

it.each([
  ['incomplete-write', ['crash', 'recovery', 'guilty']],
  ['created-in-place', ['crash', 'guilty', 'recovery']],
] as const)('a command with the cause %s shows its lines in the order %j', (cause, roles) => {
  const finding = findingAt('save:3', cause)
  const recovery = {timeline: finding.state.timeline, step: findingAt('load:5').culprit!.step}
  const violation = {...finding.violation, traceback: ['Error: torn', '    at load (/build/store.js:3:1)']}
  expect(codeOf({...finding, recovery, violation}).map(({role}) => role)).toEqual(roles)
})

it('names the package of a file that many packages have', () => {
  const frames = ['lib/index.js', 'lib/log.js'].map(file => ({
    function: 'f',
    file,
    package: {name: 'kv', version: '1'},
  }))
  expect(codeLines([{role: 'guilty', call: 'write', frames}]).map(line => line.includes('kv'))).toEqual([true, false])
})

it('shows where a file was mapped, for a write through its mapping', () => {
  const disk = historyOf('create f', 'write f 0 a')
  const {operation} = findingAt('open:7').culprit!.step
  disk.add({...operation, kind: 'map'})
  disk.add({...operation, kind: 'contents', at: 0, isMapped: true, data: Buffer.from('b'), stack: undefined})
  const code = codeOf({...findingAt(''), culprit: culprit('not-synced', disk.steps[2])})
  expect(code).toMatchObject([{call: 'mmap', frames: [{line: 7}]}])
})

it('says that mapped changes are lost only once a file is mapped', () => {
  const disk = historyOf('create f')
  const [{operation}] = disk.steps
  disk.add({...operation, kind: 'map', isUnobserved: true})
  disk.add({...operation, kind: 'truncate', at: 1, endedMs: 50})
  const timeline = Object.assign(new CommandTimeline(new Image()), {disks: new Map([[1, disk]])})
  expect([10, 60].map(atMs => describeLosses(killAt(timeline, 1, atMs)).length)).toEqual([0, 1])
})
