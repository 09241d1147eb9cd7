// What each row of `npm run bench -- verdicts` runs, and how its runs are compared.
import {median} from './measure.mjs'

const changesOf = report => report.rapidFaults?.leaderChanges ?? 0

/** `costOf` is the time that a run took for the row's work. It is undefined if the run has not done that work. */
export const KINDS = {
  recovery: {
    title: 'verify recovery',
    aims: {nats: 4, etcd: 2.5},
    args: () => ['recovery'],
    costOf: ({wallMs, report}) =>
      report.closed === report.required && !report.error && !report.interrupted ? wallMs : undefined,
  },
  leaders: {
    title: 'Leader changes',
    aims: {nats: 5, etcd: 3, raft: 3},
    args(engine, {changes = ['nats', 'etcd', 'kafka', 'rabbitmq'].includes(engine) ? 20 : 100}) {
      return ['raft', '--leader-changes', String(changes)]
    },
    isRate: true,
    costOf: ({wallMs, report}) => (changesOf(report) > 0 ? wallMs / changesOf(report) : undefined),
    detail: ({wallMs, report}) =>
      `${changesOf(report)} changes, ${((60_000 * changesOf(report)) / wallMs).toFixed(1)} a minute`,
  },
  search: {
    title: 'The required crash search',
    aims: {etcd: 3, nats: 4, kafka: 6},
    args: () => ['crash-points'],
    costOf: ({report}) => report.times.allSitesMs,
    detail({report: {coverage, times}}) {
      const done = times.allSitesMs ? `done after ${(times.allSitesMs / 1_000).toFixed(1)} s` : 'not done'
      return `${done}; ${coverage?.covered ?? 0} of ${coverage?.sites.length ?? 0} sites`
    },
  },
}

/** The ratio of the medians. An old run that was interrupted before it had done its work gives a lower bound. */
export function speedUp({costOf, isRate}, now, old) {
  const measured = run => run.report && costOf(run)
  const bound = run => (run.wasCut && !isRate ? run.wallMs : undefined)
  const costs = [now.map(measured), old.map(run => measured(run) ?? bound(run))]
  if (costs.flat().includes(undefined)) return 'unknown: work is open'
  const ratio = `${(median(costs[1]) / median(costs[0])).toFixed(1)} x`
  return old.every(measured) ? ratio : `more than ${ratio}`
}
