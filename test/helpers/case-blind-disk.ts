import type {Disk} from '../../src/base/io/ports.ts'
import type {MemoryDisk} from './memory-disk.ts'

/** A disk that ignores case, as those of macOS do: a name finds whatever is there under any spelling. */
export function caseBlind(disk: MemoryDisk): Disk {
  const spelled = (path: string): string => {
    let found = ''
    for (const part of path.split('/')) {
      const wanted = `${found}${part}`.toLowerCase()
      const there = [...disk.files.keys()].find(p => `${p}/`.toLowerCase().startsWith(`${wanted}/`))
      found = `${there ? there.slice(0, wanted.length) : `${found}${part}`}/`
    }
    return found.slice(0, -1)
  }
  return {
    open: (path, mode) => disk.open(spelled(path), mode),
    list: dir => disk.list(spelled(dir)),
    makeDir: dir => disk.makeDir(spelled(dir)),
    syncDir: dir => disk.syncDir(spelled(dir)),
    rename: (from, to) => disk.rename(spelled(from), spelled(to)),
    remove: path => disk.remove(spelled(path)),
    freeBytes: () => disk.freeBytes(),
  }
}
