import {lstatSync, readFileSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {environmentError} from '../../errors.ts'
import {makeFolder} from './make-folder.ts'

/**
 * Writes NAME.EXT into a folder, or else NAME-2.EXT and so on, and never replaces a file. It writes nothing if one of
 * those files has the contents already. `contentsFor` gets the name without its extension.
 */
export function saveNewFile(
  {folder, name, extension}: {folder: string; name: string; extension: string},
  contentsFor: (name: string) => string,
): {file: string; isNew: boolean} {
  try {
    makeFolder(folder)
    for (let nth = 1; ; nth++) {
      const unique = nth === 1 ? name : `${name}-${nth}`
      const [file, contents] = [join(folder, `${unique}.${extension}`), contentsFor(unique)]
      const there = lstatSync(file, {throwIfNoEntry: false})
      if (!there) {
        writeFileSync(file, contents, {flag: 'wx'})
        return {file, isNew: true}
      }
      if (there.isFile() && readFileSync(file, 'utf8') === contents) return {file, isNew: false}
    }
  } catch (error) {
    throw environmentError(error, folder) ?? error
  }
}
