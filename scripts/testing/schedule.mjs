// The order in which the parts of the long tier run, and when each starts.

/**
 * Runs at most `jobs` parts at a time. The longest start first, so that the last ones end at about the same time. The
 * parts that need the whole machine follow, one after the other.
 *
 * A part starts beside another only when that one leaves a CPU idle. A cluster uses CPU for as long as it runs, so
 * tests that compete for the CPUs take more of it in total than the same tests one after the other.
 * @template {Pick<import('./long-parts.mjs').Part, 'minutes' | 'runsAlone'>} P
 * @template Result
 * @param {P[]} parts
 * @param {number} jobs
 * @param {(part: P) => Promise<Result>} run
 * @param {() => Promise<boolean>} isCpuIdle Watches the CPUs for a while.
 * @returns {Promise<Result[]>} The results, in the order of `parts`.
 */
export async function runParts(parts, jobs, run, isCpuIdle) {
  const results = new Map()
  const running = new Set()

  async function untilPartMayStart() {
    while (running.size > 0) {
      const anyEnded = Promise.race(running).then(() => false)
      const mayStart = running.size < jobs ? await Promise.race([isCpuIdle(), anyEnded]) : await anyEnded
      if (mayStart) return
    }
  }

  for (const part of parts.filter(part => !part.runsAlone).sort((a, b) => b.minutes - a.minutes)) {
    await untilPartMayStart()
    const ended = run(part).then(result => {
      results.set(part, result)
      running.delete(ended)
    })
    running.add(ended)
  }
  await Promise.all(running)
  for (const part of parts.filter(part => part.runsAlone)) results.set(part, await run(part))
  return parts.map(part => results.get(part))
}

/**
 * One part for each core. More than two are not started by default, because each part already runs its files on all cores.
 * @param {number} cpus A container's quota can be a fraction.
 */
export function defaultJobs(cpus) {
  return cpus >= 2 ? 2 : 1
}
