// Small operations on lists.

/** Each item once, in the order of first appearance. */
export function distinct<T>(items: readonly T[]): T[] {
  return [...new Set(items)]
}

/** The items by their key, in the order of first appearance. */
export function groupedBy<T, Key>(items: readonly T[], keyOf: (item: T) => Key): Map<Key, [T, ...T[]]> {
  const groups = new Map<Key, [T, ...T[]]>()
  for (const item of items) {
    const key = keyOf(item)
    const group = groups.get(key)
    if (group) group.push(item)
    else groups.set(key, [item])
  }
  return groups
}

/** Binary search: the number of items that pass the test, all of which precede those that do not. */
export function partitionPoint<T>(items: readonly T[], test: (item: T) => boolean): number {
  let low = 0
  let high = items.length
  while (low < high) {
    const middle = (low + high) >>> 1
    if (test(items[middle])) low = middle + 1
    else high = middle
  }
  return low
}

/** `a, b, c and 2 more` */
export function some(items: readonly string[], most = 3, separator = ', '): string {
  const named = items.slice(0, most).join(separator)
  return items.length <= most ? named : `${named} and ${items.length - most} more`
}
