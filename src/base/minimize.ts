/**
 * One pass of delta debugging. It removes runs of `longest` items, then of half as many, down to single items, and
 * keeps each removal after which `fails` still holds.
 */
export async function minimize<T>(
  items: readonly T[],
  fails: (fewer: T[]) => Promise<boolean>,
  longest: number = Math.ceil(items.length / 2),
): Promise<T[]> {
  let best = [...items]
  for (let length = longest; length >= 1; length = length === 1 ? 0 : Math.ceil(length / 2))
    for (let at = 0; at < best.length; ) {
      const fewer = best.toSpliced(at, length)
      if (await fails(fewer)) best = fewer
      else at += length
    }
  return best
}
