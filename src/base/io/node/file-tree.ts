// Lists everything below a directory, including what cannot be read.
import fs from 'node:fs'
import {join} from 'node:path'
import {systemCode} from '../../errors.ts'
import {targetOf} from './linked-files.ts'

export interface FileTree {
  /** The regular files that can be read, also through links. */
  files: Array<{path: string; bytes: number}>
  /** The symbolic links that were followed, with their real paths. */
  links: Array<{path: string; target: string}>
  unreadable: Array<{path: string; why: string}>
  /** It contains the root of a volume. */
  hasLostAndFound: boolean
}

/** It leaves out sockets, and a `lost+found` that only root may read. Neither holds a broker's data. */
export function fileTreeOf(dir: string): FileTree {
  const tree: FileTree = {files: [], links: [], unreadable: [], hasLostAndFound: false}

  function add(path: string): void {
    tree.hasLostAndFound ||= path.endsWith('/lost+found')
    let stat = fs.lstatSync(path)
    if (stat.isSymbolicLink()) {
      const target = targetOf(path)
      if (target === undefined) {
        tree.unreadable.push({path, why: whyNotFollowed(path)})
        return
      }
      stat = fs.statSync(target)
      tree.links.push({path, target})
    }
    if (stat.isDirectory()) {
      for (const name of fs.readdirSync(path).sort()) addOrExplain(join(path, name))
    } else if (stat.isFile()) {
      fs.closeSync(fs.openSync(path, 'r'))
      tree.files.push({path, bytes: stat.size})
    } else if (!stat.isSocket()) tree.unreadable.push({path, why: 'it is neither a regular file nor a directory'})
  }

  function addOrExplain(path: string): void {
    try {
      add(path)
    } catch (error) {
      const code = systemCode(error)
      if (code === undefined) throw error
      // A running broker removes files at any time.
      if (code === 'ENOENT' || (code === 'EACCES' && path.endsWith('/lost+found'))) return
      tree.unreadable.push({path, why: code === 'EACCES' ? 'permission is denied' : `reading it fails with ${code}`})
    }
  }

  addOrExplain(dir)
  return tree
}

function whyNotFollowed(link: string): string {
  const problem = fs.existsSync(link) ? 'contains the link' : 'does not exist'
  return `it is a symbolic link to ${fs.readlinkSync(link)}, which ${problem}`
}
