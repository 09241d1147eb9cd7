// Removes the paths of this machine from a text that others will read.
import {existsSync} from 'node:fs'
import {basename, sep} from 'node:path'

/**
 * An absolute path, also in a `file:` URL. The path of any other URL does not match, because a host or a slash precedes
 * it.
 */
const PATH =
  /(?:file:\/\/|(?<![\w.~/*$"')\]}-])|(?<=(?:^|[\s(=:[])["']))\/[^\s/"'`:;,()[\]<>|]+(?:\/[^\s"'`:;,()[\]<>|]*)?/g
/** System directories, which are the same on every machine, and so reveal nothing. */
const SYSTEM = /^\/(?:s?bin|dev|etc|lib\d*|proc|sys|usr\/(?:s?bin|lib\d*|include|share))(?:\/|$)/
/**
 * The directories in which packages are installed. Everything up to the last such directory is removed, so that
 * `/home/a/node_modules/lowdb/lib/x.js` becomes `lowdb/lib/x.js`.
 */
const PACKAGES =
  /^.*\/(?:node_modules|site-packages|dist-packages|pkg\/mod|registry\/src\/[^/]+|lib(?=\/python\d)|go\/src)\//

/**
 * A file below `dir` gets a relative path. A file of an installed package gets its path from the package's name on. Any
 * other file keeps only its name.
 */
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

/**
 * Matches `dir` at the beginning of a path. `dir` needs its own pattern, because it may contain spaces, at which `PATH`
 * ends.
 */
function startOf(dir: string): RegExp {
  return new RegExp(`(?<![\\w./-])${dir.replace(/[^\w/]/g, '\\$&')}(?![\\w.-])`, 'g')
}
