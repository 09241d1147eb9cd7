// The order in which the parts of the long tier run.

/**
 * Runs `jobs` parts at a time. The longest start first, so that the last ones end at about the same time. The parts that
 * need the whole machine follow, one after the other.
 * @template {Pick<import('./long-parts.mjs').Part, 'minutes' | 'runsAlone'>} P
 * @template Result
 * @param {P[]} parts
 * @param {number} jobs
 * @param {(part: P) => Promise<Result>} run
 * @returns {Promise<Result[]>} The results, in the order of `parts`.
 */
export async function runParts(parts, jobs, run) {
  const results = new Map()
  const waiting = parts.filter(part => !part.runsAlone).sort((a, b) => b.minutes - a.minutes)

  async function runWaitingParts() {
    while (waiting.length > 0) {
      const part = waiting.shift()
      results.set(part, await run(part))
    }
  }

  await Promise.all(Array.from({length: Math.min(jobs, waiting.length)}, runWaitingParts))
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
