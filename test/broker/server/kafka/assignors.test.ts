import {describe, expect, it} from 'vitest'
import {SeededRandom} from '../../../../src/base/random.ts'
import {ASSIGNORS, type Assignable} from '../../../../src/broker/server/kafka/coordinator/consumer/assignors.ts'

/** `members`: what each reads, in letters that are topics. */
function assignable(members: Record<string, string>, partitions: Record<string, number>): Assignable {
  return {
    members: new Map(
      Object.entries(members).map(([id, topics]) => [id, {instanceId: null, topicIds: new Set([...topics])}]),
    ),
    partitions: new Map(Object.entries(partitions)),
    targets: new Map(),
  }
}

function made(name: string, asked: Assignable): Record<string, string[]> {
  const found = ASSIGNORS.get(name)?.(asked) ?? new Map()
  return Object.fromEntries([...found].map(([id, places]) => [id, [...places].sort()]))
}

describe('assignors', () => {
  it('range: neighbouring partitions, and the same ones of topics that are alike', () => {
    const parts = made('range', assignable({a: 'xy', b: 'xy'}, {x: 3, y: 3}))
    expect(parts).toEqual({a: ['x/0', 'x/1', 'y/0', 'y/1'], b: ['x/2', 'y/2']})
    expect(made('range', assignable({b: 'x', a: 'xy', c: 'x'}, {x: 2, y: 1}))).toEqual({
      a: ['x/0', 'y/0'],
      b: ['x/1'],
      c: [],
    })
  })

  it('uniform: a member that comes takes what is too much elsewhere, and one that goes leaves the rest as it was', () => {
    const first = assignable({a: 'x', b: 'x'}, {x: 6})
    const targets = ASSIGNORS.get('uniform')?.(first) ?? new Map()
    const more = made('uniform', {...assignable({a: 'x', b: 'x', c: 'x'}, {x: 6}), targets})
    expect(Object.values(more).map(places => places.length)).toEqual([2, 2, 2])
    for (const id of ['a', 'b']) for (const place of more[id]) expect(targets.get(id)).toContain(place)
    const fewer = made('uniform', {...assignable({a: 'x'}, {x: 6}), targets})
    expect(fewer.a).toHaveLength(6)
  })

  it('uniform: whatever members read, each partition has one reader, and none could take one from another', () => {
    const random = new SeededRandom(848)
    for (let round = 0; round < 200; round++) {
      const partitions = Object.fromEntries([...'wxyz'].map(topic => [topic, random.below(7)]))
      const members = Object.fromEntries(
        Array.from({length: 1 + random.below(6)}, (_, n) => [
          `m${n}`,
          [...'wxyz'].filter(() => random.below(3)).join(''),
        ]),
      )
      const asked = assignable(members, partitions)
      const before = ASSIGNORS.get('uniform')?.(asked) ?? new Map()
      // Again without the first member.
      const rest = Object.fromEntries(Object.entries(members).slice(1))
      for (const [who, given] of [
        [members, before],
        [rest, ASSIGNORS.get('uniform')?.({...assignable(rest, partitions), targets: before}) ?? new Map()],
      ] as const) {
        const places = [...given.values()].flatMap(p => [...p])
        const readable = Object.entries(partitions).filter(([topic]) => Object.values(who).some(t => t.includes(topic)))
        expect(places).toHaveLength(readable.reduce((sum, [, count]) => sum + count, 0))
        expect(new Set(places).size).toBe(places.length)
        for (const [id, topics] of Object.entries(who))
          for (const topic of new Set([...(given.get(id) ?? [])].map(place => place[0]))) {
            expect(topics).toContain(topic)
            for (const [other, theirs] of Object.entries(who))
              if (theirs.includes(topic))
                expect(given.get(id)?.size ?? 0).toBeLessThanOrEqual((given.get(other)?.size ?? 0) + 1)
          }
      }
    }
  })
})
