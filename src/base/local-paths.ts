// Removes the paths of this machine from a text that others will read.
import {existsSync} from 'node:fs'
import {basename, sep} from 'node:path'

/** An absolute path, also in a `file:` URL. In another URL, a name or a slash precedes it. */
const PATH =
  /(?:file:\/\/|(?<![\w.~/*$"')\]}-])|(?<=(?:^|[\s(=:[])["']))\/[^\s/"'`:;,()[\]<>|]+(?:\/[^\s"'`:;,()[\]<>|]*)?/g
/** The same on every machine. */
const SYSTEM = /^\/(?:s?bin|dev|etc|lib\d*|proc|sys|usr\/(?:s?bin|lib\d*|include|share))(?:\/|$)/
/** What follows the last of these is named by its package. */
const PACKAGES =
  /^.*\/(?:node_modules|site-packages|dist-packages|pkg\/mod|registry\/src\/[^/]+|lib(?=\/python\d)|go\/src)\//

/** A file below `dir` gets a relative path, one of a package its path there, and any other its name alone. */
export function withoutLocalPaths(text: string, dir: string): string {
  const relative = dir === sep ? text : text.replaceAll(`file://${dir}/`, './').replace(startOf(dir), '.')
  return relative.replace(PATH, whole => {
    const path = whole.replace(/^file:\/\//, '')
    // A key or the path of a request begins with a slash too.
    if (!existsSync(`/${path.split('/')[1]}`)) return whole
    if (PACKAGES.test(path)) return path.replace(PACKAGES, '')
    return SYSTEM.test(path) ? whole : basename(path)
  })
}

/** It may have spaces, which end any other path. */
function startOf(dir: string): RegExp {
  return new RegExp(`(?<![\\w./-])${dir.replace(/[^\w/]/g, '\\$&')}(?![\\w.-])`, 'g')
}
