// Finds the stored runs that `--continue` names.
import {existsSync, readdirSync, statSync} from 'node:fs'
import {join, resolve} from 'node:path'
import {type Continuation, PROGRESS_FILE} from '../base/contracts/crash-search.ts'
import {UsageError} from '../base/errors.ts'
import {oneLine} from '../base/one-line.ts'
import {listRuns, overlaps} from './runs.ts'

/** `word`: `latest`, the beginning of a run's id, or the folder of a run, a shard or merged shards. */
export function continuationOf(
  word: string,
  {orStart = false, out, root}: {orStart?: boolean; out?: string; root?: string},
): Continuation {
  if (word === '') throw new UsageError('--continue needs a run, a folder or latest.', 'chronik report ls')
  const runs = runsNamed(word, root)
  // It is emptied first, so the earlier run would be lost, with its findings.
  if (out !== undefined && [word, ...runs.map(run => run.dir)].some(dir => overlaps(dir, out)))
    throw new UsageError(`--out ${oneLine(out)} overlaps the run to continue: use a separate folder.`)
  const candidates = runs
    .map(({id, dir}) => ({name: id, files: progressFiles(dir)}))
    .filter(one => one.files.length > 0)
  if (candidates.length > 0 || orStart) return {candidates, orStart}
  const why =
    word === 'latest'
      ? 'no stored run has a crash search'
      : `${oneLine(word)} ${runs.length > 0 ? `has no ${PROGRESS_FILE}` : 'does not exist'}`
  throw new UsageError(
    `Cannot continue: ${why}. Add --or-start to begin a new search in that case.`,
    'chronik report ls',
  )
}

function runsNamed(word: string, root: string | undefined): Array<{id: string; dir: string}> {
  if (word === 'latest') return listRuns(root)
  if (isDirectory(word)) return [{id: word, dir: resolve(word)}]
  const matching = listRuns(root).filter(({id}) => id.startsWith(word))
  const exact = matching.filter(({id}) => id === word)
  return exact.length > 0 ? exact : matching.slice(0, 1)
}

function progressFiles(dir: string): string[] {
  const parts = join(dir, 'runs')
  const dirs = [dir, ...(isDirectory(parts) ? readdirSync(parts).map(name => join(parts, name)) : [])]
  return dirs.map(one => join(one, PROGRESS_FILE)).filter(existsSync)
}

function isDirectory(path: string): boolean {
  return existsSync(path) && statSync(path).isDirectory()
}
