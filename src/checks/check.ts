import {type Need, unmetNeed} from '../base/contracts/capabilities.ts'
import {type Terms, termsWithoutLog} from '../base/contracts/terms.ts'
import {messageOf} from '../base/errors.ts'
import {byTopic} from './by-topic.ts'
import type {About, Evidence, EvidenceSet} from './evidence.ts'
import {type Judgement, notApplicable, notOffered, type Parts, unknown, type Verdict} from './verdict.ts'

/** What a check examines. `processes` alone says nothing about a broker's data. */
export type EvidenceSource = 'client history' | 'Raft state' | 'disk contents' | 'processes'

export interface Check<Name extends string = string> {
  /** The name in labs, in reports and in the manual. The check's variable has the same name in camel case. */
  name: Name
  title: string
  /** The title for a key-value store or a queue, if `title` speaks of a log. */
  titleWithoutLog?(terms: Terms): string
  /** The condition under which it passes, in Markdown, for docs/checks.md. */
  description: string
  source: EvidenceSource
  /** It examines the end of a wait, so it is unknown if the cluster makes no progress. */
  followsWait?: true
  /** It is not applicable on a cluster that lacks one of these. */
  needs: readonly Need[]
  /** It is unknown if one of these is empty. */
  evidence: ReadonlyArray<keyof EvidenceSet>
  /** A pure function, so that stored runs can be checked again. */
  judge(evidence: Evidence, about: About): Judgement
}

/** The evidence that is empty while nothing has happened. Any other kind is missing because it was not collected. */
const ACTIVITY: ReadonlyArray<keyof EvidenceSet> = ['history', 'calls', 'changes', 'topicOrders']

/** Keeps the name as a literal type. Register the result in definitions/all.ts. */
export function defineCheck<const Name extends string>(check: Check<Name>): Check<Name> {
  return check
}

/** Runs one check. Missing evidence, or an error in the check, is unknown and never a pass. */
export function runCheck(c: Check, evidence: Evidence, about: About, again: string): Verdict {
  const terms = termsWithoutLog(about.lacks)
  const title = (terms && c.titleWithoutLog?.(terms)) ?? c.title
  return {check: c.name, title, again, ...judgeIfOffered(c, evidence, about)}
}

/** The needs that say what kind of system an engine is, and not how much of it chronik can see. */
const OF_KIND: ReadonlyArray<Need | undefined> = ['offsets', 'kafka-protocol', 'repeatable-reads']

/** Is it a check of something that a key-value store or a queue does not have, such as offsets or consumer groups? */
export function isMeaningless({needs}: Check, {lacks}: About): boolean {
  return termsWithoutLog(lacks) !== undefined && needs.some(need => OF_KIND.includes(unmetNeed(lacks, [need])?.need))
}

function judgeIfOffered(c: Check, evidence: Evidence, about: About): Judgement {
  const unmet = unmetNeed(about.lacks, c.needs)
  if (!unmet) return judgeSafely(c, evidence, about)
  // An anomaly that clients observed counts, whatever the broker says it supports.
  const observed = c.source === 'client history' ? judgeSafely(c, evidence, about) : undefined
  return observed && (observed.result === 'fail' || observed.loss) ? observed : notOffered(unmet)
}

function judgeSafely(c: Check, evidence: Evidence, about: About): Judgement {
  const missing = c.evidence.filter(kind => evidence[kind].length === 0)
  if (missing.length > 0) {
    const parts = {
      expected: `evidence: ${c.evidence.join(', ')}`,
      seen: `missing: ${missing.join(', ')}`,
      because: `no evidence was collected for ${missing.join(' and ')}`,
    }
    const isOfActivity = missing.every(kind => ACTIVITY.includes(kind))
    return withNeeds(
      isOfActivity ? nothingToCheck(parts, about) : unknown({reason: 'no evidence', ...parts}),
      about,
      missing,
    )
  }
  try {
    return c.judge(byTopic(evidence), about)
  } catch (error) {
    return unknown({reason: 'error', expected: c.title, seen: 'the check threw an error', because: messageOf(error)})
  }
}

/**
 * For a check of something that has not happened, such as a transaction. That is unknown, unless the run has had no
 * time for it. Do not use it for what has happened and could not be read.
 */
export function nothingToCheck(parts: Parts, {isCutShort}: About): Judgement {
  return isCutShort
    ? notApplicable(`the time ended too early: ${parts.seen}`)
    : unknown({reason: 'not exercised', ...parts})
}

/** Adds to an unknown result what an attached cluster would need to supply these kinds of evidence. */
export function withNeeds(judgement: Judgement, {lacking}: About, kinds: readonly string[]): Judgement {
  const needs = [...new Set(kinds.flatMap(kind => lacking?.[kind] ?? []))]
  if (needs.length === 0) return judgement
  const cause = `it would need ${needs.join(', and ')}`
  return {...judgement, because: [judgement.because, cause].filter(Boolean).join('; '), cause}
}
