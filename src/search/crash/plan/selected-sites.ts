// The plan of a lab that selects a script, a site or a fault.
import type {CrashSelector} from '../../../base/contracts/crash-search.ts'
import {matchesSite, siteName} from '../../../disk/tracer/sites.ts'
import {isOptional, type TraceScript} from '../subject.ts'
import {firstCrashOf, MAIN_SCRIPT, type Timeline} from '../trace/timeline.ts'
import type {SiteContext} from './contexts.ts'
import type {SearchPlan} from './search-plan.ts'
import type {Cell, TaskGroup} from './task.ts'
import {type PlannedSubject, type PlanRequest, wholeSearch} from './whole-search.ts'

export function firstScriptFor(selector: CrashSelector | undefined): string {
  return selector?.script ?? MAIN_SCRIPT
}

export function selectedSites(subject: PlannedSubject, request: PlanRequest, selector: CrashSelector): SearchPlan {
  const {work, checks, workers, failures} = wholeSearch(subject, request)
  const firstScript = firstScriptFor(selector)
  const namesSite = selector.file !== undefined || selector.call !== undefined
  return {
    work: {
      ...work,
      firstScript,
      scripts: selector.script === undefined ? otherRequiredScripts(subject, firstScript) : [],
      events: [],
      tasksOf(timeline, contexts) {
        const {groups, extent} = work.tasksOf(timeline, contexts)
        // A selector names the first crash. Any second crash may follow it.
        if (isRecovery(timeline)) return {groups: groups.map(group => ({...group, required: []})), extent}
        return {groups: selectedGroups(groups, selector), extent}
      },
      contextsToTry: (timeline, ofSite) => (isRecovery(timeline) ? ofSite : inPhase(ofSite, selector.during)),
      // The operations of a site are crashed as in any other script.
      runsOfFirstEvent: ({event}) => (namesSite && !event?.failed ? 0 : 1),
      coversProgram: false,
      evidence: {
        counts: () => true,
        isNeeded: ({hasEvents}) => selector.file !== undefined || !hasEvents,
        whyAbsent: 'no site of the trace matches the selector',
      },
    },
    // A site has few states, so the whole program checks them in full.
    checks: {...checks, usesLoneNodes: checks.usesLoneNodes && !namesSite, samples: false},
    workers: {...workers, most: subject.planner.withSelector.workersMax},
    failures: {...failures, endsAtFirstFailure: true, treatsSiblingsAlike: false, warnsOfDirectories: true},
  }
}

export function otherRequiredScripts({scripts = []}: PlannedSubject, firstScript: string): TraceScript[] {
  return [{name: MAIN_SCRIPT}, ...scripts].filter(script => !isOptional(script) && script.name !== firstScript)
}

function isRecovery(timeline: Timeline): boolean {
  return firstCrashOf({timeline}) !== undefined
}

function inPhase(contexts: SiteContext[], phase: string | undefined): SiteContext[] {
  const own = contexts.filter(one => one.phase === phase)
  return own.length > 0 ? own : contexts
}

/** A fault that the selector names is required at each selected site, even if it is optional otherwise. */
function selectedGroups(all: readonly TaskGroup[], selector: CrashSelector): TaskGroup[] {
  const selects = ({site, fault}: Cell): boolean => matchesSite(selector, site) && (selector.fault ?? fault) === fault
  const own = all.filter(selects)
  const requiredSites = new Set(own.flatMap(({site, required}) => (required.length > 0 ? siteName(site) : [])))
  return own.map(group => {
    if (!selector.fault || group.isWarning || requiredSites.has(siteName(group.site))) return group
    const [first] = group.optional?.() ?? []
    if (!first) return group
    requiredSites.add(siteName(group.site))
    return {...group, required: [first]}
  })
}
