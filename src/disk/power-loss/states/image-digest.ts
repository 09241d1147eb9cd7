import {createHash} from 'node:crypto'
import type {Image, Inode} from './image.ts'

/** Equal for images that no program can tell apart. */
export function digestOf(image: Image): string {
  const hash = createHash('sha1')
  const firstNames = new Map<Inode, string>()
  for (const {path, inode, content} of [...image.walk()].sort((a, b) => (a.path < b.path ? -1 : 1))) {
    hash.update(
      JSON.stringify([path, image.modes.get(inode), image.attributes.get(inode)?.join(), firstNames.get(inode)]),
    )
    if (!firstNames.has(inode)) firstNames.set(inode, path)
    if (typeof content === 'string') hash.update(JSON.stringify(content))
    else if (!(content instanceof Map)) {
      hash.update(`${content.size}`)
      for (const {at, pages} of content.extents()) for (const page of pages) hash.update(`@${at}:`).update(page)
    }
  }
  return hash.digest('base64')
}
