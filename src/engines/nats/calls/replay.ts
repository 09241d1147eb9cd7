// Tells whether a server has rebuilt a stream from its message blocks, because the index was outdated or absent.
import {readdir} from 'node:fs/promises'
import {basename, dirname, join} from 'node:path'

const OUTDATED_INDEX = /Stream state outdated.* will rebuild/
const RESTORED_MESSAGES = /Restored [1-9][\d,]* messages for stream '[^']* > ([^']+)'/g

/** `output`: what the server has printed during its start. */
export async function hasRebuiltStream(dataDir: string, output: string): Promise<boolean> {
  if (OUTDATED_INDEX.test(output)) return true
  // The server does not log that an index is absent (recoverFullState in filestore.go).
  const restored = new Set(Array.from(output.matchAll(RESTORED_MESSAGES), ([, stream]) => stream))
  const paths = new Set(await readdir(dataDir, {recursive: true}))
  return [...paths].some(
    path => basename(path) === 'msgs' && restored.has(basename(dirname(path))) && !paths.has(join(path, 'index.db')),
  )
}
