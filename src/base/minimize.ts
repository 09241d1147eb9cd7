/**
 * One pass of delta debugging. It removes runs of `longest` items, then runs of half as many, down to single items. A
 * removal is kept if `fails` still holds afterwards. `next` has the candidates that follow if this candidate passes.
 */
export async function minimize<T>(
  items: readonly T[],
  fails: (fewer: T[], next: Iterable<T[]>) => Promise<boolean>,
  longest: number = Math.ceil(items.length / 2),
): Promise<T[]> {
  let best = [...items]
  for (let length = longest; length >= 1; length = shorter(length))
    for (let at = 0; at < best.length; ) {
      const fewer = best.toSpliced(at, length)
      if (await fails(fewer, removals(best, length, at + length))) best = fewer
      else at += length
    }
  return best
}

function shorter(length: number): number {
  return length === 1 ? 0 : Math.ceil(length / 2)
}

function* removals<T>(items: readonly T[], length: number, from: number): Generator<T[]> {
  for (let at = from; at < items.length; at += length) yield items.toSpliced(at, length)
  if (length > 1) yield* removals(items, shorter(length), 0)
}
