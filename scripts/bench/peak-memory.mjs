// The peak memory of chronik's own processes below one command. It reads /proc, so it needs Linux.
import {readdirSync, readFileSync} from 'node:fs'

const SAMPLE_MS = 1_000

/** Returns a function that ends the sampling, and gives the peaks in MB. PSS counts shared pages once. */
export function watchMemory(pid) {
  const peaks = {rss: 0, pss: 0, helperRss: 0}
  let family = new Set([String(pid)])
  const timer = setInterval(() => {
    family = withDescendants(family)
    const of = role => [...family].filter(one => roleOf(one) === role).map(one => read(one, 'smaps_rollup'))
    const own = of('own')
    const now = {rss: total(own, 'Rss'), pss: total(own, 'Pss'), helperRss: total(of('helper'), 'Rss')}
    for (const name of Object.keys(peaks)) peaks[name] = Math.max(peaks[name], now[name])
  }, SAMPLE_MS)
  return () => {
    clearInterval(timer)
    return peaks
  }
}

/** A process stays in the family when its parent ends. A tracer may have detached from it at once. */
export function withDescendants(known) {
  const processes = readdirSync('/proc')
    .filter(name => /^\d+$/.test(name))
    .map(pid => [pid, ...(/^PPid:\s+(\d+)\nTracerPid:\s+(\d+)/m.exec(read(pid, 'status'))?.slice(1) ?? [])])
  const family = new Set(processes.map(([pid]) => pid).filter(pid => known.has(pid)))
  for (const member of family)
    for (const [pid, parent, tracer = '0'] of processes) {
      if (parent === member) family.add(pid)
      if (pid === member && tracer !== '0') family.add(tracer)
    }
  return family
}

export function roleOf(pid) {
  const words = read(pid, 'cmdline').split('\0')
  if (/\/tracer-\w+$/.test(words[0])) return 'own'
  if (words.some(word => /\/(bin\/run|dist\/(?!node)[\w-]+)\.[cm]?js$/.test(word))) return 'own'
  return words.some(word => word.includes('-nodes.jar')) ? 'helper' : 'broker'
}

function total(rollups, field) {
  const line = new RegExp(`^${field}:\\s+(\\d+)`, 'm')
  return rollups.reduce((sum, text) => sum + Number(line.exec(text)?.[1] ?? 0), 0) / 1_024
}

/** Empty for a process that has ended. */
function read(pid, file) {
  try {
    return readFileSync(`/proc/${pid}/${file}`, 'utf8')
  } catch {
    return ''
  }
}
