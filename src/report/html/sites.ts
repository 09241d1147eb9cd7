// The section "Sites and faults": what the crash search tried.

import {
  CRASH_FAULTS,
  type CrashCoverage,
  type CrashFault,
  type FailedCell,
  type FaultCoverage,
  type SiteCoverage,
} from '../../base/contracts/crash-search.ts'
import {crashOf} from '../../checks/verdict.ts'
import type {NumberedVerdict} from '../../lab/results.ts'
import {coverageWords} from '../../search/crash/summary/coverage-words.ts'
import {text} from './escape.ts'

const FAULT_WORDS: Record<CrashFault, string> = {
  kill: 'kill',
  'power-loss': 'power loss',
  error: 'I/O error',
  'all-nodes': 'all nodes killed',
}
/** In the order in which sites are listed. */
const RESULTS: readonly FaultCoverage[] = ['failed', 'unknown', 'not tried', 'screened', 'passed']
const CLASS: Record<FaultCoverage, string> = {
  failed: 'fail',
  unknown: 'unknown',
  'not tried': 'na',
  screened: 'pass screened',
  passed: 'pass',
}
const WITHOUT_SYNC = {fails: 'a state fails', passes: 'none fails: redundant or not tested'}
const SCREENED_HINT = ' A screened fault has passed on the crashed node alone, and was not tried on the whole cluster.'

/** A failed cell links to its finding among these verdicts. */
export function sitesSection(coverage: CrashCoverage, verdicts: readonly NumberedVerdict[] = []): string {
  const hasScreened = coverage.sites.some(site => Object.values(site.faults).includes('screened'))
  return `<section id="sites" aria-labelledby="sites-h"><h2 id="sites-h">Sites and faults</h2>
<p>${text(coverageWords(coverage))}.</p>
<p class="hint">A site is one kind of call on one kind of file. It counts as covered when a kill and, where it applies, a power loss have a result. A dash marks a fault that does not apply.${hasScreened ? SCREENED_HINT : ''}</p>
${coverage.sites.length > 0 ? sitesTable(coverage.sites, verdicts) : ''}</section>`
}

function sitesTable(sites: readonly SiteCoverage[], verdicts: readonly NumberedVerdict[]): string {
  const faults = CRASH_FAULTS.filter(fault => sites.some(site => site.faults[fault]))
  const head = faults.map(fault => `<th scope="col">${FAULT_WORDS[fault]}<small>${totals(sites, fault)}</small></th>`)
  const hasSyncs = sites.some(site => site.withoutSync)
  if (hasSyncs) head.push('<th scope="col">without this sync</th>')
  const syncCell = ({withoutSync}: SiteCoverage): string =>
    hasSyncs ? `<td${withoutSync ? '' : ' class="na"'}>${(withoutSync && WITHOUT_SYNC[withoutSync]) ?? '–'}</td>` : ''
  const rows = sites
    .toSorted((a, b) => rank(a) - rank(b) || a.file.localeCompare(b.file, 'en', {numeric: true}))
    .map(
      site =>
        `<tr><th scope="row">${text(site.file)}</th><td>${text(site.call)}</td>${faults.map(fault => cell(site.faults[fault], findingsAt(site, fault, verdicts))).join('')}${syncCell(site)}</tr>`,
    )
  return `<p id="site-filter" hidden><label>Filter <input type="search" placeholder="file, call or result"></label> <output class="hint"></output></p>
<div class="sites" tabindex="0"><table><thead><tr><th scope="col">file</th><th scope="col">call</th>${head.join('')}</tr></thead><tbody>${rows.join('\n')}</tbody></table></div>`
}

function rank({faults}: SiteCoverage): number {
  return Math.min(RESULTS.length, ...Object.values(faults).map(result => RESULTS.indexOf(result)))
}

function totals(sites: readonly SiteCoverage[], fault: CrashFault): string {
  return RESULTS.flatMap(result => {
    const n = sites.filter(site => site.faults[fault] === result).length
    return n > 0 ? `${n} ${result}` : []
  }).join(', ')
}

function findingsAt({call, file}: SiteCoverage, fault: CrashFault, verdicts: readonly NumberedVerdict[]): string[] {
  const isHere = (cell: FailedCell): boolean => cell.call === call && cell.file === file && cell.fault === fault
  return verdicts.flatMap(verdict => (crashOf(verdict)?.cells.some(isHere) ? verdict.number : []))
}

function cell(result: FaultCoverage | undefined, findings: readonly string[]): string {
  if (!result || !RESULTS.includes(result)) return '<td class="na">–</td>'
  const links = result === 'failed' ? findings.map(one => ` <a href="#check-${text(one)}">${text(one)}</a>`) : []
  return `<td class="${CLASS[result]}">${result}${links.join('')}</td>`
}
