// The picture of the file operations around a crash: one lane for each file, and one column for each operation.
import type {OperationAtCrash} from '../../base/contracts/crash-search.ts'
import type {OperationAtKill} from '../../base/contracts/kill-trace.ts'
import {text} from './escape.ts'

type Shown = OperationAtCrash | (OperationAtKill & {isCause?: undefined})

/** Each has a symbol, so that the picture does not depend on colour. */
const OUTCOMES: Record<Shown['outcome'], {symbol: string; words: string}> = {
  durable: {symbol: '●', words: 'durable'},
  kept: {symbol: '○', words: 'not durable, but kept'},
  unsynced: {symbol: '○', words: 'not synced'},
  torn: {symbol: '◐', words: 'torn'},
  discarded: {symbol: '✕', words: 'discarded'},
  failed: {symbol: '!', words: 'failed with an injected error'},
  later: {symbol: '·', words: 'would have followed'},
}

/** Empty without operations. */
export function fileLanes(all: readonly Shown[], caption: string): string {
  const operations = all.filter(({outcome}) => Object.hasOwn(OUTCOMES, outcome))
  if (operations.length === 0) return ''
  const crashAt = operations.findLastIndex(({outcome}) => outcome !== 'later') + 1
  // A narrow screen shows only the cause, the first loss and the last operation.
  const main = new Set([
    operations.find(one => one.isCause),
    operations.find(({outcome}) => ['torn', 'discarded', 'failed'].includes(outcome)),
    operations[crashAt - 1],
  ])
  const classOf = (...some: Shown[]): string => (some.some(one => main.has(one)) ? '' : ' class="minor"')
  const cells = (crash: string, cell: (operation: Shown) => string): string =>
    operations.map(cell).toSpliced(crashAt, 0, crash).join('')
  const numbers = `<tr><td></td>${cells(
    '<th scope="col" class="crash">crash</th>',
    one => `<th scope="col"${classOf(one)}>${text(one.index)}</th>`,
  )}</tr>`
  const requests = operations.some(one => one.request !== undefined)
    ? `<tr class="requests"><th scope="row">request</th>${cells(
        '<td class="crash"></td>',
        one => `<td${classOf(one)}>${requestMark(one, operations[operations.indexOf(one) - 1])}</td>`,
      )}</tr>`
    : ''
  const lanes = [...new Set(operations.map(({path}) => path))].map(
    path =>
      `<tr${classOf(...operations.filter(one => one.path === path))}><th scope="row">${text(path)}</th>${cells(
        '<td class="crash"></td>',
        one => `<td${classOf(one)}>${one.path === path ? mark(one) : ''}</td>`,
      )}</tr>`,
  )
  return `<figure class="lanes"><figcaption>${text(caption)}</figcaption>
<div class="scroll" tabindex="0"><table><thead>${numbers}</thead><tbody>${requests}${lanes.join('')}</tbody></table></div>
<p class="hint">${legend(operations)}</p>${listing(operations)}</figure>`
}

function mark({call, isCause, outcome, text: words}: Shown): string {
  const title = text(`${words} (${OUTCOMES[outcome].words})`)
  return `<span class="op ${outcome}${isCause ? ' cause' : ''}" title="${title}">${OUTCOMES[outcome].symbol}${isCause ? ' cause' : ''}<br>${text(call)}</span>`
}

/** A request is named at its first operation, and answered at its last. A narrow screen may hide the first one. */
function requestMark({request, response}: Shown, previous: Shown | undefined): string {
  if (request === undefined) return ''
  const isRepeated = previous?.request === request && previous.response === undefined
  const name = `<span class="request${isRepeated ? ' repeated' : ''}" title="${text(request)}">${text(request.split(' ', 2).join(' '))}</span>`
  if (response === undefined) return name
  const [word] = response.split(' ')
  return `${name} <span class="op ${word === 'ok' ? 'durable' : 'failed'}" title="${text(response)}">→ ${text(word)}</span>`
}

function legend(operations: readonly Shown[]): string {
  return Object.entries(OUTCOMES)
    .filter(([outcome]) => operations.some(one => one.outcome === outcome))
    .map(([outcome, {symbol, words}]) => `<span class="op ${outcome}">${symbol} ${words}</span>`)
    .join(' ')
}

function listing(operations: readonly Shown[]): string {
  const lines = operations.map(one => text(`${String(one.index).padStart(6)}  ${one.outcome.padEnd(9)}  ${one.text}`))
  return `<details><summary>These operations as text</summary><pre tabindex="0">${lines.join('\n')}</pre></details>`
}
