import {join, relative, resolve} from 'node:path'
import type {NodeId} from '../base/ids.ts'
import type {DiskEntry, FilePosition} from './api.ts'
import {DATA, numberOf} from './defined/node.ts'
import type {Engine} from './engine.ts'

/** Files are relative to the directory that was read; votes are node numbers, and 0 for none. */
export interface DecodedDisk {
  hardState?: Required<FilePosition> & {term: number; vote: NodeId; commit?: number}
  entries: Iterable<DiskEntry & Required<FilePosition>>
}

/** Reads a node's directory or a copy, with the broker's files in `folder`. Throws if they cannot be decoded. */
export type DiskReader = (nodeDir: string, folder?: string) => DecodedDisk

/** Undefined if the engine supplies no reader. */
export function diskReaderOf({definition}: Engine): DiskReader | undefined {
  if (!definition?.disk) return undefined
  const {disk} = definition
  return (nodeDir, folder = DATA) => {
    const dir = join(nodeDir, folder)
    const {hardState: state, entries = []} = disk(dir)
    const place = ({file, at = 0, bytes = 0}: FilePosition): Required<FilePosition> => ({
      file: relative(nodeDir, resolve(dir, file)),
      at,
      bytes,
    })
    function* placed(): DecodedDisk['entries'] {
      for (const entry of entries) yield {index: entry.index, term: entry.term, summary: entry.summary, ...place(entry)}
    }
    const vote = state && state.vote !== null ? numberOf(definition, state.vote) : undefined
    return {
      hardState: state && {term: state.term, vote: vote ?? 0, commit: state.commit, ...place(state)},
      entries: placed(),
    }
  }
}
