import type * as Now from 'chronik/lab'
import * as now from 'chronik/lab'
import {describe, expect, expectTypeOf, it} from 'vitest'
import type * as Then from '../fixtures/compat/0e96de8/lab-types/verify/api.js'

// What is expected of types here is judged by the compiler (`npm run types`), not when the tests run.

type Plain = string | number | bigint | boolean | symbol | null | undefined

/** Every name of a `T`, whichever of its kinds has it, with those of what its functions take and what they give. */
type Names<T> = T extends Plain ? never : {[K in keyof T & string]-?: K | `${K}.${Inner<T[K]>}`}[keyof T & string]

type Inner<T> = T extends Plain
  ? never
  : T extends readonly (infer Item)[]
    ? Inner<Item>
    : T extends (...taken: infer Taken) => infer Given
      ? Inner<Taken[number]> | Inner<Awaited<Given>>
      : keyof T & string

type Lost<Old, New> = Exclude<Names<Old>, Names<New>>

describe('chronik/lab', () => {
  it('has every value and every name that labs of 0e96de8 use', () => {
    expect(now.lab('a', async () => {})).toMatchObject({chronikLab: 1, about: {name: 'a', proves: 'a'}})
    expectTypeOf<Lost<Then.Trial, Now.Trial>>().toBeNever()
    expectTypeOf<Lost<Then.NodeHandle, Now.NodeHandle>>().toBeNever()
    expectTypeOf<Lost<Then.ClusterState, Now.ClusterState>>().toBeNever()
    expectTypeOf<Lost<Then.About, Now.About>>().toBeNever()
    expectTypeOf<Lost<Then.Action, Now.Action>>().toBeNever()
    // A name that goes is noticed, wherever it stands.
    expectTypeOf<Lost<Then.Trial, Omit<Now.Trial, 'seed'>>>().toEqualTypeOf<'seed'>()
    expectTypeOf<Lost<Then.LoadSpec, Omit<Now.LoadSpec, 'rate'>>>().toEqualTypeOf<'rate'>()
  })

  it('accepts goesOn as the deprecated name of continueOnFailure', () => {
    const continues = (options: Partial<Now.LabOptions>) =>
      now.lab({name: 'a', proves: 'a', ...options}, async () => {}).about.continueOnFailure
    expect([{}, {goesOn: true}, {continueOnFailure: true}].map(continues)).toEqual([undefined, true, true])
  })

  it('gives a lab what it gave', () => {
    expectTypeOf<Now.Trial>().toExtend<Then.Trial>()
    expectTypeOf<Now.Ordered>().toExtend<Then.Ordered>()
    expectTypeOf<Now.Undoable>().toExtend<Then.Undoable>()
    expectTypeOf<Now.ClusterState>().toExtend<Then.ClusterState>()
    expectTypeOf<Now.GroupState>().toExtend<Then.GroupState>()
    expectTypeOf<Now.NodeLive>().toExtend<Then.NodeLive>()
    expectTypeOf<Now.DiskReading>().toExtend<Then.DiskReading>()
    expectTypeOf<Now.FileRecord>().toExtend<Then.FileRecord>()
    expectTypeOf<Now.NemesisDone>().toExtend<Then.NemesisDone>()
    expectTypeOf<Now.History>().toExtend<Then.History>()
    expectTypeOf<Now.Verdict>().toExtend<Then.Verdict>()
    expectTypeOf<Now.Lab>().toExtend<Then.Lab>()
  })

  it('takes from a lab what it took', () => {
    expectTypeOf<Then.About>().toExtend<Now.About>()
    expectTypeOf<Then.LoadSpec>().toExtend<Now.LoadSpec>()
    expectTypeOf<Then.NemesisSpec>().toExtend<Now.NemesisSpec>()
    expectTypeOf<Then.CutHow>().toExtend<Now.CutHow>()
    expectTypeOf<Then.LinkShape>().toExtend<Now.LinkShape>()
    expectTypeOf<Then.Selector>().toExtend<Now.Selector>()
    expectTypeOf<Then.Action>().toExtend<Now.Action>()
    expectTypeOf<Then.CheckId>().toExtend<Now.CheckId>()
  })
})
