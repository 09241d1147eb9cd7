const PIECE = 1_024

/** A part of a long list, with a name by which the same part of the next list finds it. */
export interface Piece<T> {
  readonly name: string
  readonly items: readonly T[]
}

/**
 * A long list that is much like one before it, as the copies of a log that grows: whatever is the same in both is there
 * once. So memory grows with what is new, however many lists there are.
 */
export class SharedList<T> {
  readonly pieces: ReadonlyArray<Piece<T>>

  constructor(pieces: ReadonlyArray<Piece<T>>) {
    this.pieces = pieces
  }

  /** `groupOf`: items of different groups never share a piece, so that one group that grows moves no other. */
  static like<T>(
    before: SharedList<T> | undefined,
    items: readonly T[],
    o: {groupOf?(item: T): string; same(a: T, b: T): boolean},
  ): SharedList<T> {
    const known = new Map(before?.pieces.map(p => [p.name, p]))
    const pieces: Array<Piece<T>> = []
    for (let from = 0, n = 0; from < items.length; n++) {
      const group = o.groupOf?.(items[from]) ?? ''
      let to = from + 1
      while (to < items.length && to - from < PIECE && (o.groupOf?.(items[to]) ?? '') === group) to++
      const name = `${n} ${group}`
      pieces.push(shared(known.get(name), {name, items: items.slice(from, to)}, o.same))
      from = to
      if (from < items.length && (o.groupOf?.(items[from]) ?? '') !== group) n = -1
    }
    return new SharedList(pieces)
  }

  all(): T[] {
    return this.pieces.flatMap(p => p.items)
  }
}

function shared<T>(before: Piece<T> | undefined, now: Piece<T>, same: (a: T, b: T) => boolean): Piece<T> {
  if (!before) return now
  const items = now.items.map((item, i) =>
    i < before.items.length && same(before.items[i], item) ? before.items[i] : item,
  )
  const equal = items.length === before.items.length && items.every((item, i) => item === before.items[i])
  return equal ? before : {name: now.name, items}
}

const NONE: ReadonlyMap<string, SharedList<unknown>> = new Map()
const lists = new WeakMap<object, Map<string, SharedList<unknown>>>()

/** From now on `of[key]` is put together whenever it is read, and nothing but its list is kept. */
export function keepShared<O extends object, K extends keyof O & string, T>(
  of: O & Record<K, T[]>,
  key: K,
  list: SharedList<T>,
): void {
  const known = lists.get(of) ?? new Map<string, SharedList<unknown>>()
  lists.set(of, known.set(key, list))
  Object.defineProperty(of, key, {enumerable: true, configurable: true, get: () => list.all()})
}

/** The lists behind the arrays of an object, by name. */
export function listsIn(of: object): ReadonlyMap<string, SharedList<unknown>> {
  return lists.get(of) ?? NONE
}

/** The list behind `of[key]`; undefined: it is a plain array. */
export function sharedIn<T>(of: object | undefined, key: string): SharedList<T> | undefined {
  return of && (lists.get(of)?.get(key) as SharedList<T> | undefined)
}
