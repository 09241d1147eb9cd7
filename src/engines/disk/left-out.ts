// The files of a node that the node's reader has not reported. `wal verify` lists these files too.
import {existsSync} from 'node:fs'
import {dirname, relative, resolve} from 'node:path'
import type {NodeId} from '../../base/ids.ts'
import type {FileTree} from '../../base/io/node/file-tree.ts'
import {groupedBy} from '../../base/lists.ts'
import {unfinishedSteps} from '../remedies/script.ts'
import {makeReadable} from '../remedies/steps.ts'
import type {Absent, CheckedFile, Verdict} from './results.ts'

export const NOT_READ = 'chronik does not read it'

interface Owner {
  label: string
  root: string
  node?: NodeId
}

/** The broker may need any unreadable file, so such a file leaves it undecided whether the node will start. */
export function unreadableFiles(
  owner: Owner,
  unreadable: FileTree['unreadable'],
  checked: readonly CheckedFile[],
): CheckedFile[] {
  const named = new Set(checked.filter(({verdict}) => verdict === 'UNREADABLE').map(({json}) => json.file))
  const nextSteps = [makeReadable(unreadable)]
  const nextStart = {
    rank: -1,
    willStart: null,
    text: 'Some files cannot be read, so chronik cannot tell whether the node will start.',
  }
  return unreadable
    .filter(({path}) => !named.has(path))
    .map(({path, why}) => ({...unopenedFile(owner, path, 'UNREADABLE', why), nextStart, nextSteps}))
}

/** A step that has stopped halfway can leave valid files that lack a part of the data. */
export function unfinishedRemedies(checked: readonly CheckedFile[]): CheckedFile[] {
  const why = 'a step of wal verify has not ended here: paste its lines again, or remove this file to give it up'
  return [...groupedBy(checked, ({root}) => root)].flatMap(([root, [{label}]]) =>
    unfinishedSteps(resolve(root)).map(path => unopenedFile({label, root}, path, 'UNKNOWN', why)),
  )
}

/** The row of a node that has no files to check. The node may have lost all its files. */
export function absentDirectory({name, path, why}: Absent): CheckedFile {
  const verdict = why === 'cannot be read' ? 'UNREADABLE' : 'UNKNOWN'
  const file = unopenedFile({label: name, root: path}, path, verdict, `the directory ${why}`)
  return {...file, whyUndecided: `its directory ${why}`}
}

/** In `--json`, some formats call their findings `problems` and others `faulty`, so this row has both. */
function unopenedFile({label, root, node}: Owner, path: string, verdict: Verdict, why: string): CheckedFile {
  const findings = [{why}]
  const json = {node, file: path, bytes: 0, records: 0, verdict, problems: findings, faulty: findings}
  return {label, root, name: relative(root, path) || '.', content: [], verdict, findings, json}
}

/**
 * Returns the files that have content, still exist, and were not checked, either by themselves or with their directory.
 */
export function unknownFiles(
  {label, root, node}: Owner,
  files: FileTree['files'],
  checked: readonly CheckedFile[],
  summary: string,
): CheckedFile[] {
  const named = new Set(checked.map(({json}) => json.file))
  return files
    .filter(({path, bytes}) => bytes > 0 && !named.has(path) && !named.has(dirname(path)) && existsSync(path))
    .map(({path, bytes}) => {
      const common = {bytes, verdict: 'NOT CHECKED', holdsData: true} as const
      const json = {node, file: path, records: 0, problems: [], summary, ...common}
      return {label, root, name: relative(root, path), content: [summary], findings: [], json, ...common}
    })
}
