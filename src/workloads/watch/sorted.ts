import {partitionPoint} from '../../base/lists.ts'

/** How many items have a number below `limit`. They are sorted by that number. */
export function countBelow<T>(sorted: readonly T[], limit: number, numberOf: (item: T) => number): number {
  return partitionPoint(sorted, item => numberOf(item) < limit)
}
