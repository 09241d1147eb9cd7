import {dirname} from 'node:path'
import type {ReadOnlyFiles} from '../../../../base/io/ports.ts'
import {readSettled, sizesOf} from '../../../disk/reread.ts'
import {type LogDir, logDirPath, readLogDir, readLogDirs} from '../log-dir.ts'
import {type Folder, listFolder, relist, segmentsOf} from '../volume.ts'
import {checkAlone} from './batches.ts'
import {type FileCheck, FolderCheck} from './findings.ts'
import {checkLogDirectory} from './log-directory.ts'
import {checkPartition} from './partition.ts'
import {SegmentScan} from './segments.ts'

/** Verifies Kafka's files, each by itself and against the others. Returns one result per folder. */
export async function verifyKafka(files: ReadOnlyFiles, folders: readonly Folder[]): Promise<FolderCheck[]> {
  // Checkpoints are read before the logs, so that those of a running broker are never ahead.
  const logDirs = await readLogDirs(
    files,
    folders.filter(folder => folder.kind !== 'files'),
  )
  return readSettled<Folder, FolderCheck>(folders, {
    async read(folder, previous) {
      const path = logDirPath(folder)
      const stale = previous && logDirs.get(path)
      if (stale) {
        const fresh = await readLogDir(files, path)
        logDirs.set(path, {...fresh, image: fresh.image ?? stale.image})
      }
      const result = await checkFolder(files, relist(files, folder), logDirs)
      // The folder changed since the previous read, so an incomplete write is still in progress.
      if (previous)
        for (const finding of result.files.flatMap(file => file.findings))
          if (finding.verdict === 'TORN') Object.assign(finding, {verdict: 'open', kafka: undefined, loss: undefined})
      return result
    },
    isSuspect: result => result.files.some(file => file.findings.some(finding => finding.verdict !== 'open')),
    version: folder => sizesOf(files, ...(folder.kind === 'files' ? folder.entries : [folder]).map(({path}) => path)),
  })
}

async function checkFolder(
  files: ReadOnlyFiles,
  folder: Folder,
  logDirs: ReadonlyMap<string, LogDir>,
): Promise<FolderCheck> {
  const result = new FolderCheck(folder)
  // A running broker may have deleted the partition since the volume was listed.
  if (folder.error || (folder.entries.length === 0 && !files.stat(folder.path))) return result
  const logDir = logDirs.get(logDirPath(folder))
  result.logDir = logDir
  if (!logDir || folder.kind === 'files')
    for (const {name} of folder.entries) await checkNamedFile(files, result.file(name))
  else if (folder.kind === 'partition') await checkPartition(files, result, logDir)
  else
    await checkLogDirectory(
      files,
      result,
      logDir,
      [...logDirs.values()].filter(other => other !== logDir),
    )
  return result
}

/** An index is compared with the segment beside it, as when its partition is verified. Other files stand alone. */
async function checkNamedFile(files: ReadOnlyFiles, check: FileCheck): Promise<void> {
  const {path, name, role} = check.entry
  if (role !== 'current' || !name.endsWith('index')) return checkAlone(files, check)
  const folder = listFolder(files, dirname(path))
  const segment = segmentsOf(files, folder).find(entry => entry.name === name.replace(/\w+$/, 'log'))
  if (!segment) return checkAlone(files, check)
  const partition = new FolderCheck(folder)
  const scan = new SegmentScan(files, partition, await readLogDir(files, logDirPath(folder)))
  await scan.run([segment])
  check.findings.push(...partition.file(name).findings)
}
