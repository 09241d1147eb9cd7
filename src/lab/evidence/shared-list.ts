const PIECE = 1_024

/** A chunk of a long list, with a key by which the next list finds an equal chunk. */
export interface Piece<T> {
  readonly name: string
  readonly items: readonly T[]
}

/**
 * A list that shares equal chunks with an earlier one, such as successive copies of a growing log. Memory then grows
 * only with what is new.
 */
export class SharedList<T> {
  readonly pieces: ReadonlyArray<Piece<T>>

  constructor(pieces: ReadonlyArray<Piece<T>>) {
    this.pieces = pieces
  }

  /** `groupOf`: items of different groups never share a chunk, so the growth of one group does not shift the others. */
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

/** Replaces `of[key]` with a getter that builds the array from the shared list. */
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
