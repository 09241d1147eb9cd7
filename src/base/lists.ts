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

/** `a, b, c and 2 more` */
export function some(items: readonly string[], most = 3): string {
  return items.length <= most ? items.join(', ') : `${items.slice(0, most).join(', ')} and ${items.length - most} more`
}
