import {setTimeout} from 'node:timers/promises'

const TURN_MS = 60
const TURNS_FOR_MS = 6_000

/**
 * During the first seconds of `run`, only one of the processes runs at a time, as on a single busy CPU.
 * `pids` is called again before each round.
 */
export async function inTurns<T>(pids: () => number[], run: () => Promise<T>): Promise<T> {
  let isOver = false
  const takeTurns = async (): Promise<void> => {
    let stopped: number[] = []
    for (const untilMs = performance.now() + TURNS_FOR_MS; !isOver && performance.now() < untilMs; ) {
      const all = pids()
      for (const turn of all) {
        stopped = all.filter(pid => pid !== turn)
        for (const pid of stopped) signal(pid, 'SIGSTOP')
        signal(turn, 'SIGCONT')
        await setTimeout(TURN_MS)
      }
      if (all.length === 0) await setTimeout(5)
    }
    for (const pid of stopped) signal(pid, 'SIGCONT')
  }

  const turns = takeTurns()
  try {
    return await run()
  } finally {
    isOver = true
    await turns
  }
}

function signal(pid: number, name: NodeJS.Signals): void {
  try {
    process.kill(pid, name)
  } catch {
    // The process has ended.
  }
}
