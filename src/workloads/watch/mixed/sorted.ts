/** How many items have a number below `limit`. They are sorted by that number. */
export function countBelow<T>(sorted: readonly T[], limit: number, numberOf: (item: T) => number): number {
  let [low, high] = [0, sorted.length]
  while (low < high) {
    const middle = (low + high) >> 1
    if (numberOf(sorted[middle]) < limit) low = middle + 1
    else high = middle
  }
  return low
}
