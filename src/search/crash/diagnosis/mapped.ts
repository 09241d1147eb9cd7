// The trace shows a write to an unobserved mapped file only at its sync, so even the state of a kill lacks it.
import type {Inode} from '../../../disk/power-loss/states/image.ts'
import {nameOfSite} from '../../../disk/power-loss/states/power-loss.ts'
import {isSync} from '../../../disk/tracer/sites.ts'
import type {CrashState, NodeStep} from '../trace/timeline.ts'
import type {Hypothesis, Probe} from './hypothesis.ts'
import {culprit} from './patterns.ts'

/** The writes that the next sync of each existing file shows. They may have been made before the crash. */
export function pendingMappedWrites({timeline, cuts}: CrashState): NodeStep[] {
  return [...cuts].flatMap(([node, cut]) => {
    const {steps, unobserved} = timeline.disk(node)
    const excluded = new Set<Inode>()
    return (unobserved.size > 0 ? steps.slice(cut) : []).flatMap(step => {
      const {operation, inode} = step
      if (operation.kind === 'create' || isSync(operation)) excluded.add(inode)
      return operation.isMapped && unobserved.has(inode) && !excluded.has(inode) ? {node, step} : []
    })
  })
}

/** Undefined: the state of this kill does harm with its pending writes too. */
export async function explainMappedWrites(kill: CrashState, probe: Probe): Promise<Hypothesis | undefined> {
  const pending = pendingMappedWrites(kill)
  const at = (sites: readonly string[]): NodeStep[] => pending.filter(({step}) => sites.includes(nameOfSite(step)))
  const helps = async (sites: readonly string[]): Promise<boolean> =>
    (await probe({...kill, mappedWrites: at(sites)})).passed > 0
  let sites = [...new Set(pending.map(({step}) => nameOfSite(step)))]
  if (sites.length === 0 || !(await helps(sites))) return undefined
  while (sites.length > 1) {
    const earlier = sites.slice(0, sites.length / 2)
    const later = sites.slice(sites.length / 2)
    sites = (await helps(earlier)) ? earlier : later
  }
  const mappedWrites = at(sites)
  const {node, step} = mappedWrites.find(write => write.node === kill.node) ?? mappedWrites[0]
  const losses = new Map(mappedWrites.map(write => [write.node, new Map()]))
  const last = kill.timeline.disk(node).steps[(kill.cuts.get(node) ?? 0) - 1]
  return {
    culprit: culprit('not-synced', step),
    state: {...kill, node, step: last, losses, variant: {loses: 'nothing', fileSystem: 'posix'}},
    control: {...kill, mappedWrites},
    lost: {site: sites[0], isTorn: false},
  }
}
