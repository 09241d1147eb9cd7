import {lstatSync, readdirSync} from 'node:fs'
import {join} from 'node:path'

/** Every file below, with its path there, in a fixed order. Those that go meanwhile are left out. */
export function filesBelow(root: string): Array<{path: string; ino: number; size: number; mtimeMs: number}> {
  return readdirSync(root, {withFileTypes: true, recursive: true})
    .flatMap(e => {
      const path = join(e.parentPath, e.name)
      const there = e.isFile() ? lstatSync(path, {throwIfNoEntry: false}) : undefined
      return there
        ? [{path: path.slice(root.length + 1), ino: there.ino, size: there.size, mtimeMs: there.mtimeMs}]
        : []
    })
    .sort((a, b) => (a.path < b.path ? -1 : 1))
}
