// How every report begins a failure: what went wrong and on which node, then its cause, and then the rest.
import {harmRank} from '../base/contracts/anomaly.ts'
import {distinct} from '../base/lists.ts'
import {ANOMALY_KINDS} from '../checks/anomalies/index.ts'
import {isFoundBySearch, labelled, labelledGroups, type Verdict, type VerdictLine} from '../checks/verdict.ts'

const FURTHER_ANOMALIES = 2
/** These say why or where it happened, so they follow the headline. */
const CAUSE_LABELS: readonly string[] = ['cause', 'rule', 'harm', 'lost', 'leader']
const IN_HEADLINE_OF_EXIT: readonly string[] = ['node', 'error']

/** The sentences of its anomalies, the worst first. Empty for an assertion or a search, whose title says more. */
function sentencesOf({anomalies = [], check}: Verdict): string[] {
  const own = anomalies.filter(({kind}) => check !== 'lab-assertion' || Object.hasOwn(ANOMALY_KINDS, kind))
  const worstFirst = own.toSorted((a, b) => harmRank(a) - harmRank(b))
  return distinct(worstFirst.map(({text}) => text))
}

export function headlineOf(verdict: Verdict): string {
  const {expected, loss, seen, title} = verdict
  const [sentence] = sentencesOf(verdict)
  if (isFoundBySearch(verdict)) return `${title}: ${seen}`
  if (sentence === undefined) return `${title}: ${seen}${expected === '' ? '' : `, expected ${expected}`}`
  return loss ? `${loss.summary}: ${sentence}` : sentence
}

/** The lines that follow the headline. None of them repeats it. */
export function detailsOf(verdict: Verdict): VerdictLine[] {
  const {lines, seen, title} = verdict
  const sentences = isFoundBySearch(verdict) ? [] : sentencesOf(verdict)
  if (sentences.length === 0) return [...lines]
  const groups = withoutRepetition(labelledGroups(lines), sentences)
  const isCause = ([first]: VerdictLine[]): boolean => CAUSE_LABELS.includes(first.label)
  // Some requests fail under any fault, so their errors say much only about a timeout.
  const isTimeout = verdict.anomalies?.every(({harm}) => harm === 'timeout')
  const isAside = ([first]: VerdictLine[]): boolean => !isTimeout && first.label === 'error' && first.context === true
  const further = sentences.slice(1).filter(sentence => !lines.some(({text}) => text.startsWith(sentence)))
  return [
    ...groups.filter(isCause).flat(),
    ...labelled('and', further.slice(0, FURTHER_ANOMALIES)),
    {
      label: 'check',
      text: sentences.some(sentence => seen.includes(sentence) || sentence.endsWith(seen))
        ? title
        : `${title}: ${seen}`,
    },
    ...groups.filter(group => !isCause(group) && !isAside(group)).flat(),
    ...groups.filter(isAside).flat(),
  ]
}

function withoutRepetition(groups: readonly VerdictLine[][], sentences: readonly string[]): VerdictLine[][] {
  const [headline] = sentences
  const shown = sentences.slice(0, 1 + FURTHER_ANOMALIES)
  return groups.flatMap(group => {
    const [first, second, ...rest] = group
    if (IN_HEADLINE_OF_EXIT.includes(first.label) && group.every(({text}) => headline.includes(text))) return []
    if (!second && shown.includes(`${first.label} ${first.text}`)) return []
    if (first.text !== headline) return [group]
    return second ? [[{...second, label: first.label}, ...rest]] : []
  })
}
