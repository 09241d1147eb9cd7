// An operation that replaces acknowledged data is another kind than one that writes new data.
import {expect, it} from 'vitest'
import {contextsOf} from '../../../../src/search/crash/plan/contexts.ts'
import type {Call} from '../../../../src/search/crash/subjects/adapter/protocol.ts'
import {replacingCalls} from '../../../../src/search/crash/subjects/adapter/replacements.ts'
import {FakeRun} from '../fake-program.ts'

/** A request that ends with `!` has failed. */
function replacingAmong(requests: string): number[] {
  const calls = requests.split('; ').map(
    (text, number): Call => ({
      number,
      request: text.replace('!', '').split(' '),
      response: {is: text.endsWith('!') ? 'error' : 'ok', words: []},
    }),
  )
  return [...replacingCalls(calls)].map(({number}) => number)
}

it.each<[string, number[]]>([
  ['put a 1; put b a; put a 2', [2]],
  ['put a 1!; put a 2', []],
  ['put a 1; delete a; put a 2', []],
  ['put a 1; batch b 1 c 1; batch d 1 a 2', [2]],
  ['put a 1; sync; put a 2; put b 1; sync; sync', [2, 4]],
  ['append 1 x; vote 1 0; vote 1 2; truncate 1 y', [2, 3]],
])('finds the replacing requests of %s', (requests, expected) => {
  expect(replacingAmong(requests)).toEqual(expected)
})

function replacingRenamesIn(run: FakeRun): boolean[] {
  for (const [nth, name] of ['page1', 'page2', 'page3', 'page4', 'page5', 'page3', 'page6'].entries()) {
    run.open('tmp')
    run.write('tmp', `v${nth}`)
    run.call('fsync', 'tmp')
    run.call('rename', 'tmp', {to: name})
    run.call('fsync', '.')
    run.acknowledge(`v${nth}`)
  }
  const contexts = contextsOf(run.end(), 'ext4').get('rename page*') ?? []
  return [...new Set(contexts.map(({isReplacing}) => isReplacing))].sort()
}

it('gives the rename of a command over an acknowledged file a context of its own, but not that of a server', () => {
  const command = Object.assign(new FakeRun(), {printedBy: () => new Uint8Array()})
  expect([replacingRenamesIn(command), replacingRenamesIn(new FakeRun())]).toEqual([[false, true], [false]])
})
