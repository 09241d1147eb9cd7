import {expect, it} from 'vitest'
import {SeededRandom} from '../../../src/base/random.ts'
import {actionToCommand} from '../../../src/cluster/faults/catalogue.ts'
import {parseFilePoint} from '../../../src/cluster/faults/file-point.ts'
import {drawNemesis} from '../../../src/cluster/faults/nemesis.ts'
import {scheduleError} from '../../../src/lab/schedule/validate.ts'
import {drawTestCase} from '../../../src/run/explore/generate.ts'
import {labOptions} from '../../../src/run/explore/lab-source.ts'
import {searchSpace} from '../../../src/run/explore/space.ts'

it.for([
  ['after:write', {when: 'after', kinds: ['write'], pattern: undefined, nth: 1}],
  ['before:fsync:*.log:3', {when: 'before', kinds: ['fsync', 'fdatasync', 'msync'], pattern: '*.log', nth: 3}],
  ['after:truncate:manifest', {kinds: ['truncate'], byOpen: false}],
  ['after:open(O_TRUNC):manifest', {kinds: ['truncate'], byOpen: true}],
  ['after:rename,unlink::2', {kinds: ['rename', 'unlink'], pattern: undefined, nth: 2}],
  ['after:write:7', {pattern: '7', nth: 1}],
  ['after:mkdir:./a:b/:4', {pattern: 'a:b', nth: 4}],
] as const)('parses %s', ([text, point]) => {
  expect(parseFilePoint(text)).toMatchObject(point)
})

it.for([
  'during:write',
  'after:',
  'after:read',
  'after:write:a:0',
  'after:write:/a',
  `after:write:${'a'.repeat(228)}`,
])('rejects invalid point %#', text =>
  expect(() => parseFilePoint(text)).toThrow(expect.objectContaining({exitCode: 2})))

it('quotes points and patterns in commands', () => {
  const who = {nodes: [1]}
  expect(actionToCommand({do: 'kill', who, at: 'after:write:*.log'})).toBe("chronik kill 1 --at 'after:write:*.log'")
  expect(actionToCommand({do: 'disk', who, trouble: {hold: 'sync', file: '*.log'}})).toBe(
    "chronik disk hold 1 --on sync --file '*.log'",
  )
})

it('explore draws file points and disk faults for an external broker, and has its file operations intercepted', () => {
  const space = searchSpace({engine: 'kafka', options: {}, who: {name: 'test', pid: 1}}, 'disk,crash-point')
  const cases = Array.from({length: 100}, (_, run) => drawTestCase(space, new SeededRandom(run)))
  expect(cases.map(c => [labOptions('t', c).cluster?.testsDiskFaults, scheduleError(c)])).toEqual(
    cases.map(() => [true, undefined]),
  )
  const steps = cases.flatMap(c => c.incidents.flat())
  const points = steps.flatMap(step => (step.do === 'kill' && step.at ? parseFilePoint(step.at) : []))
  const errors = steps.flatMap(step => (step.do === 'disk' && step.trouble.eio?.on) || [])
  expect(points.length).toBeGreaterThan(20)
  // Kafka does not promise to survive the reboot after a failed fsync.
  expect(new Set(errors)).toEqual(new Set(['write']))
})

it('the nemesis only delays the disk of an external broker, which may exit on an error', () => {
  const steps = drawNemesis({faults: ['disk'], everyMs: 1, forMs: 50}, '1', [1], {'simulated-disk': 'no'})
  const drawn = steps.flatMap(({action}) => (action.do === 'disk' ? Object.keys(action.trouble) : []))
  expect(new Set(drawn)).toEqual(new Set(['syncDelayMs', 'writeDelayMs']))
})
