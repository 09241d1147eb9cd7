// The files and the source code of a finding of the crash search. They come from report.json, which may be foreign.

import type {CrashFinding, FileAtCrash, FileVersion} from '../../base/contracts/crash-search.ts'
import type {SourceExcerpt} from '../../base/contracts/source-lines.ts'
import {formatCount} from '../../base/units.ts'
import {operationWords} from '../../search/crash/finding/code-words.ts'
import {text} from './escape.ts'

/** Each changed file before the update, as it was written, and after the crash. */
export function changedFilesFigure({files = []}: CrashFinding): string {
  if (files.length === 0) return ''
  const hasPowerLoss = files.some(({written}) => written)
  const tables = files.map(file => fileTable(file, hasPowerLoss))
  return `<figure class="files"><figcaption>The files before and after the crash</figcaption>${tables.join('')}
<p class="hint">· is a zero, and ¤ any other byte that is not printable.</p></figure>`
}

function fileTable({path, excerptAt, before, written, after, differs}: FileAtCrash, hasPowerLoss: boolean): string {
  const other = hasPowerLoss ? written : before
  const rows = [
    versionRow('before the update', before),
    hasPowerLoss ? versionRow('as it was written', written) : '',
    versionRow('after the crash', after, other),
  ]
  const range = differs ? `; bytes ${number(differs.from)} to ${number(differs.to)} differ` : ''
  return `<p><code>${text(path)}</code> <small>from byte ${number(excerptAt)}${range}</small></p>
<div class="scroll"><table><tbody>${rows.join('')}</tbody></table></div>`
}

/** The bytes that differ from the other version are marked. */
function versionRow(label: string, version: FileVersion | undefined, other?: FileVersion): string {
  if (!version) return `<tr><th scope="row">${label}</th><td class="n">absent</td><td></td></tr>`
  const characters = [...String(version.excerpt)].map((one, at) =>
    other && other.excerpt[at] !== one ? `<mark>${character(one)}</mark>` : character(one),
  )
  const excerpt = characters.join('').replaceAll('</mark><mark>', '')
  return `<tr><th scope="row">${label}</th><td class="n">${number(version.bytes)} bytes</td><td><code>${excerpt}</code></td></tr>`
}

function character(one: string): string {
  return one === ' ' ? one : text(one)
}

function number(value: number): string {
  return text(formatCount(Number(value)))
}

/** A few lines around each operation that the finding names. */
export function sourceFigures({code = []}: CrashFinding): string {
  return code.map(one => (one.source ? excerptFigure(`${operationWords(one)} at`, one.source) : '')).join('')
}

/** The file and the line follow the caption. */
export function excerptFigure(caption: string, {file, line, firstLine, lines}: SourceExcerpt): string {
  const numbered = lines.map((source, nth) => {
    const indent = /^ */.exec(source)?.[0] ?? ''
    const shown = `<span class="at">${text(firstLine + nth).padStart(5)}</span>  ${indent}${text(source.trimStart())}`
    return firstLine + nth === line ? `<mark>${shown}</mark>` : shown
  })
  return `<figure class="source"><figcaption>${text(caption)} <code>${text(`${file}:${line}`)}</code></figcaption><pre tabindex="0">${numbered.join('\n')}</pre></figure>`
}
