// The evidence of a finding of the crash search. It comes from the finding's folder, never from the lab's own cluster.

import {readdirSync} from 'node:fs'
import {join} from 'node:path'
import {stripVTControlCharacters} from 'node:util'
import type {CrashFinding} from '../../base/contracts/crash-search.ts'
import {readFileEnd} from '../../base/io/node/file-end.ts'
import {text} from './escape.ts'
import {fileLanes} from './file-lanes.ts'

const OUTPUT_BYTES_MAX = 32 << 10
const LINKS = {
  'report.md': 'the bug report',
  'start.sh': 'starts the program on these disks, without chronik',
  'history.txt': 'all requests and responses, before and after the crash',
  'stacks.txt': 'the whole stacks',
}
/** The name comes from report.json, so it must not lead out of the run folder. */
const RELATIVE_FOLDER = /^\w[\w.-]*(\/\w[\w.-]*)*$/

export function findingPicture({node, operations}: CrashFinding, isOfCommand: boolean): string {
  return fileLanes(
    operations,
    `The file operations${node === undefined || isOfCommand ? '' : ` of n${node}`} around the crash, numbered as in the trace`,
  )
}

/** The output of the recovery that failed, and links to the other files. `nodes`: those whose output is unfolded. */
export function findingFiles(
  dir: string | undefined,
  {node}: CrashFinding,
  nodes: readonly number[],
  runDir: string,
): string {
  if (dir === undefined || !RELATIVE_FOLDER.test(dir)) return ''
  const link = (name: string): string => `<a href="./${dir}/${name}">${name}</a>`
  const unfolded = (nodes.length > 0 ? nodes : [node]).map(id => `n${id}.log`)
  try {
    const names = readdirSync(join(runDir, dir), {withFileTypes: true}).flatMap(one => (one.isFile() ? one.name : []))
    const outputs = names
      .filter(name => /^n\d+\.log$/.test(name))
      .map(
        name =>
          `<details class="recovery"${unfolded.includes(name) ? ' open' : ''}><summary>Output of the recovery that failed: ${link(name)}</summary>${endOf(join(runDir, dir, name))}</details>`,
      )
    const links = Object.entries(LINKS).flatMap(([name, what]) =>
      names.includes(name) ? `<li>${link(name)}: ${what}</li>` : [],
    )
    return `${outputs.join('')}<ul>${links.join('')}</ul>`
  } catch {
    return `<p class="hint">The folder <code>${dir}</code> cannot be read.</p>`
  }
}

function endOf(log: string): string {
  const {start, bytes} = readFileEnd(log, OUTPUT_BYTES_MAX)
  const output = stripVTControlCharacters(bytes.toString()).trimEnd()
  if (output === '') return '<p class="hint">It printed nothing.</p>'
  const lines = output.split(/\r?\n/).map(line => text(line.replaceAll('\t', '    ')))
  return `<pre tabindex="0">${start > 0 ? '… (the beginning is in the file)\n' : ''}${lines.join('\n')}</pre>`
}
