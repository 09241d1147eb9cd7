import {expect, it} from 'vitest'
import type {Json} from '../../../src/base/contracts/generated-calls.ts'
import {Control} from '../../../src/search/restart/control.ts'
import {SequenceRun} from '../../../src/search/restart/sequence-run.ts'
import {compare, flatten} from '../../../src/workloads/generated/differences.ts'

type Change = [before: Json, after: Json]

function failureOf([old, now]: Change) {
  const before = flatten(old)
  return {round: 0, across: 'stop' as const, before, differences: compare(before, flatten(now), [], 'stop').differences}
}

/** The control has the scope q1z, and the restart q2z. */
function unexplained(inControl: Change, acrossRestart: Change): string[] {
  const run = new SequenceRun({steps: []}, 1, 1)
  run.failure = failureOf(inControl)
  const {differences, before} = failureOf(acrossRestart)
  return new Control([run]).unexplained(differences, before, 'q2z').map(({path}) => path)
}

it.each<[string, Change, Change, string[]]>([
  ['the same field of another scope', [{q1z: 1}, {q1z: 2}], [{q2z: 1}, {q2z: 5}], []],
  [
    'no field beside it',
    [
      {age: 1, holder: 'x'},
      {age: 2, holder: 'x'},
    ],
    [
      {age: 1, holder: 'x'},
      {age: 2, holder: ''},
    ],
    ['holder'],
  ],
  [
    'no other field of the same kind',
    [
      {k1: 1, k2: 1},
      {k1: 2, k2: 1},
    ],
    [
      {k1: 1, k2: 1},
      {k1: 1, k2: 0},
    ],
    ['k2'],
  ],
  ['not that the field disappears', [{age: 1}, {age: 2}], [{age: 1}, {}], ['age']],
  [
    'not that its parent disappears',
    [{lease: {age: 1, holder: 'x'}}, {lease: {holder: 'x'}}],
    [{lease: {age: 1, holder: 'x'}}, {}],
    ['lease'],
  ],
  ['the same field in an array', [{all: [{age: 1}]}, {all: [{age: 2}]}], [{all: [{age: 1}]}, {all: [{age: 3}]}], []],
  ['no other field in an array', [{all: [1, 'x']}, {all: [2, 'x']}], [{all: [1, 'x']}, {all: [2, '']}], ['all']],
  ['not that a growing array shrinks', [{all: [1]}, {all: [1, 2]}], [{all: [1]}, {all: []}], ['all']],
  ['a field whose key the broker has chosen', [{id17: 1}, {id17: 2}], [{id42: 1}, {id42: 2}], []],
  [
    'only one such field',
    [
      {id17: 1, id18: 1},
      {id17: 2, id18: 1},
    ],
    [
      {id42: 1, id43: 1},
      {id42: 2, id43: 0},
    ],
    ['id43'],
  ],
])('a control explains %s', (_, inControl, acrossRestart, paths) => {
  expect(unexplained(inControl, acrossRestart)).toEqual(paths)
})
