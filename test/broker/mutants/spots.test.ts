import {describe, expect, it} from 'vitest'
import {drawn, keyOf, type Mutant, mutantsOf, mutated} from './spots.ts'
import {preamble, type Switches, withSwitches} from './switches.ts'

const SOURCE = `
import {invariant} from './invariant.ts'
export async function grow(log: Log, to: number): Promise<number> {
  invariant(to > 0, 'it grows', {to})
  if (to <= log.last) return log.last
  log.begin(to)
  log.last = to
  await log.sync()
  return [1, 2].filter(n => n === to - 1).length
}
`

function changesOf(source: string): string[] {
  return mutantsOf('src/log.ts', source).map(m => `${m.line} ${m.change}`)
}

function onlyOne(source: string, change: string): Mutant {
  const found = mutantsOf('src/log.ts', source).filter(m => m.change === change)
  expect(found, change).toHaveLength(1)
  return found[0]
}

describe('spots that can be changed', () => {
  it('spots: each kind is found with its line, and what only says or asserts something is left alone', () => {
    expect(changesOf(SOURCE)).toEqual([
      '5 the guard is taken out',
      '5 <= becomes < after to',
      '6 it comes after the next statement',
      '7 it comes after the next statement',
      '8 nobody awaits it',
      '8 the sync is left out',
      '9 === becomes !== after n',
      '9 - 1 is dropped after to',
    ])
  })

  it('spots: a change is in force at its place alone', () => {
    const line = (change: string, n: number): string =>
      mutated(SOURCE, onlyOne(SOURCE, change)).split('\n')[n - 1].trim()
    expect(line('the guard is taken out', 5)).toBe(';')
    expect(line('<= becomes < after to', 5)).toBe('if (to < log.last) return log.last')
    expect(line('nobody awaits it', 8)).toBe('void log.sync()')
    expect(line('the sync is left out', 8)).toBe(';')
    expect(line('- 1 is dropped after to', 9)).toBe('return [1, 2].filter(n => n === to).length')
  })

  it('spots: two statements without a call keep their order, which changes nothing', () => {
    expect(changesOf('function f(a: A) {\n  a.x = 1\n  a.y = 2\n}\n')).toEqual([])
  })

  it('spots: one program holds every mutant, and tells where each would decide otherwise', async () => {
    const source = `
async function grow(log, to) {
  if (to <= log.last) return log.last
  log.begin(to)
  log.end(to - 1)
  await log.sync()
  return [1, 2].filter(n => n === to - 1).length
}`
    const mutants = mutantsOf('src/log.ts', source)
    const numbered = mutants.map((mutant, i) => ({mutant, number: i + 1}))
    const program = `${preamble(mutants.length)}\n${withSwitches(source, numbered)}\nreturn [grow, $m]`
    type Log = {last: number; begin(n: number): void; end(n: number): void; sync(): Promise<void>}
    type Grow = (log: Log, to: number) => Promise<number>
    const [grow, switches] = new Function('globalThis', program)({}) as [Grow, Switches]
    const does = async (grows: Grow, to: number): Promise<unknown> => {
      const calls: string[] = []
      const log = {
        last: 2,
        begin: (n: number) => void calls.push(`begin ${n}`),
        end: (n: number) => void calls.push(`end ${n}`),
        sync: async () => {
          await undefined
          calls.push('synced')
        },
      }
      return [await grows(log, to), ...calls]
    }
    for (const to of [1, 2, 3])
      for (const [i, mutant] of [undefined, ...mutants].entries()) {
        switches.on = i
        const alone = new Function(`${mutant ? mutated(source, mutant) : source}\nreturn grow`)() as Grow
        expect(await does(grow, to), mutant?.change).toEqual(await does(alone, to))
      }
    switches.on = 0
    switches.differs.fill(0)
    await does(grow, 1)
    const numberOf = (change: string): number => mutants.findIndex(m => m.change === change) + 1
    expect(switches.differs[numberOf('<= becomes < after to')]).toBe(0)
    expect(switches.differs[numberOf('the guard is taken out')]).toBe(1)
    expect(switches.differs[numberOf('nobody awaits it')]).toBe(0)
    await does(grow, 2)
    expect(switches.differs[numberOf('<= becomes < after to')]).toBe(1)
  })

  it('spots: the condition of a guard that is taken out is not evaluated', () => {
    const source = 'function take(queue) {\n  if (!queue.pop()) return\n}'
    const numbered = mutantsOf('src/log.ts', source).map(mutant => ({mutant, number: 1}))
    const program = `${preamble(1)}\n${withSwitches(source, numbered)}\nreturn [take, $m]`
    const [take, switches] = new Function('globalThis', program)({}) as [(queue: number[]) => void, Switches]
    const queue = [1, 2]
    take(queue)
    switches.on = 1
    take(queue)
    expect(queue).toEqual([1])
  })

  it('spots: a seed decides the order, and nothing is lost', () => {
    const all = mutantsOf('src/log.ts', SOURCE)
    expect(drawn(all, '7')).toEqual(drawn(all, '7'))
    expect(drawn(all, '7')).not.toEqual(drawn(all, '8'))
    expect(new Set(drawn(all, '7'))).toEqual(new Set(all))
  })

  it('spots: a new line changes neither the order of the others nor what they are known by', () => {
    const before = drawn(mutantsOf('src/log.ts', SOURCE), '7').map(keyOf)
    const after = drawn(mutantsOf('src/log.ts', `const isNew = 1 < 2\n${SOURCE}`), '7').map(keyOf)
    expect(after.filter(key => !key.includes('isNew'))).toEqual(before)
    expect(new Set(mutantsOf('src/log.ts', 'a < b && a < b').map(keyOf)).size).toBe(2)
  })
})
