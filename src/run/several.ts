/**
 * Runs `tasks` in order, `width` at a time, and returns the results of those that were started. Once `stop` returns
 * true, no more are started, and the running ones finish.
 */
export async function several<T, R>(
  tasks: readonly T[],
  width: number,
  stop: () => boolean,
  run: (task: T, number: number) => Promise<R>,
): Promise<R[]> {
  const results: Array<{number: number; result: R}> = []
  let next = 0
  const worker = async (): Promise<void> => {
    while (next < tasks.length && !stop()) {
      const number = next++
      results.push({number, result: await run(tasks[number], number)})
    }
  }
  // All workers are awaited, even if one throws.
  const outcomes = await Promise.allSettled(Array.from({length: Math.min(width, tasks.length)}, worker))
  for (const outcome of outcomes) if (outcome.status === 'rejected') throw outcome.reason
  return results.sort((a, b) => a.number - b.number).map(r => r.result)
}
