import {spawn} from 'node:child_process'
import {once} from 'node:events'
import {join} from 'node:path'
import {createInterface} from 'node:readline'
import {root} from '../setup.mjs'

const PROGRESS_EVERY_MS = 10_000

/**
 * Runs a range of simulator seeds. `chronik sim` stops at a failing seed, so it is restarted after each.
 * @param {{from: number, to: number, duration?: string, workers?: string}} options
 * @returns {Promise<{passed: number, failures: string[]}>}
 */
export async function sweepSeeds({from, to, duration, workers}) {
  const about = duration === undefined ? [] : ['--for', duration]
  const begun = performance.now()
  const failures = []
  let passed = 0
  let next = from
  const fail = text => {
    failures.push(text)
    console.log(text)
  }
  const progress = () => {
    const rate = ((1_000 * (next - from)) / (performance.now() - begun)).toFixed(1)
    const left = next <= to ? `left: --from ${next} --to ${to}` : `seeds ${from}..${to} done`
    console.log(`${passed} passed, ${failures.length} failed; ${rate} seeds/s; ${left}`)
  }
  const timer = setInterval(progress, PROGRESS_EVERY_MS)
  while (next <= to) {
    const before = next
    const args = ['sim', '--json', '--quiet', '--seeds', `${next}..${to}`, ...about]
    if (workers !== undefined) args.push('--workers', workers)
    const child = spawn(process.execPath, [join(root, 'bin/run.js'), ...args], {stdio: ['ignore', 'pipe', 'inherit']})
    createInterface({input: child.stdout}).on('line', line => {
      const {seed, scenario, violations} = JSON.parse(line)
      // An error has no seed; the exit code reports it.
      if (seed === undefined) return console.log(line)
      next = seed + 1
      const again = ['chronik sim --seed', seed, ...about].join(' ')
      if (violations.length === 0) passed++
      else fail(`FAIL seed ${seed} (${scenario}) ${violations[0].check}: ${violations[0].text}\n  Again: ${again}`)
    })
    const [code] = await once(child, 'close')
    if (next === before || (code !== 0 && code !== 1)) fail(`FAIL seed ${next++}: chronik sim ended with ${code}`)
    // A usage error would repeat for every seed.
    if (code === 2) break
  }
  clearInterval(timer)
  progress()
  return {passed, failures}
}
