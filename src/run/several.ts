import {pMapSettled} from 'p-map'

/**
 * Runs `tasks` in order, `width` at a time. Once `stop` returns true, no more are started. If a task throws, the
 * other tasks end first, because each has a cluster to remove.
 */
export async function several<T>(
  tasks: readonly T[],
  width: number,
  stop: () => boolean,
  run: (task: T, number: number) => Promise<unknown>,
): Promise<void> {
  let hasFailed = false
  const attempt = async (task: T, number: number): Promise<void> => {
    if (hasFailed || stop()) return
    await run(task, number).catch((error: unknown) => {
      hasFailed = true
      throw error
    })
  }
  for (const outcome of await pMapSettled(tasks, attempt, {concurrency: Math.max(1, width)}))
    if (outcome.status === 'rejected') throw outcome.reason
}
