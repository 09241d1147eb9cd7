// Takes back the permissions that chronik needs on a simulated disk.
import {chmodSync, lstatSync, readdirSync} from 'node:fs'

/**
 * Makes each directory accessible, and each file readable. A file that also has a link outside the root belongs to the
 * user, and keeps its mode.
 */
export function restoreAccess(root: string): void {
  const linksSeen = new Map<bigint, bigint>()
  const visit = (path: Buffer): void => {
    const stats = lstatSync(path, {bigint: true})
    const mode = Number(stats.mode) & 0o7777
    if (stats.isDirectory()) {
      chmodSync(path, mode | 0o700)
      for (const name of readdirSync(path, 'buffer')) visit(Buffer.concat([path, Buffer.from('/'), name]))
    } else if (!stats.isSymbolicLink()) {
      const links = (linksSeen.get(stats.ino) ?? 0n) + 1n
      linksSeen.set(stats.ino, links)
      if (links === stats.nlink) chmodSync(path, mode | 0o400)
    }
  }
  visit(Buffer.from(root))
}
