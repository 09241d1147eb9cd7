/**
 * Runs `work` for every item in their order, for at most `max` at the same time. A failure stops nothing: the first one
 * is thrown when all have ended.
 */
export async function fewAtATime<T>(items: readonly T[], max: number, work: (item: T) => Promise<void>): Promise<void> {
  const queue = items.values()
  const failures: unknown[] = []
  const worker = async (): Promise<void> => {
    for (const item of queue) await work(item).catch(error => failures.push(error))
  }
  await Promise.all(Array.from({length: Math.min(max, items.length)}, worker))
  if (failures.length > 0) throw failures[0]
}
