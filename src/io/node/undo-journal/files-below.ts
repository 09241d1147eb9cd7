import {lstatSync, readdirSync} from 'node:fs'
import {join} from 'node:path'
import {type FileId, idOf} from './file-id.ts'

/** Every file below, with its path there, in a fixed order. Those that go meanwhile are left out. */
export function filesBelow(root: string): Array<{path: string; id: FileId; size: number; mtimeMs: number}> {
  return readdirSync(root, {withFileTypes: true, recursive: true})
    .flatMap(e => {
      const path = join(e.parentPath, e.name)
      const there = e.isFile() ? lstatSync(path, {throwIfNoEntry: false, bigint: true}) : undefined
      return there
        ? [
            {
              path: path.slice(root.length + 1),
              id: idOf(there),
              size: Number(there.size),
              mtimeMs: Number(there.mtimeNs) / 1e6,
            },
          ]
        : []
    })
    .sort((a, b) => (a.path < b.path ? -1 : 1))
}
