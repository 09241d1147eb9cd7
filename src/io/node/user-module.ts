import {join} from 'node:path'
import {pathToFileURL} from 'node:url'
import {packageRoot} from '../../base/package-root.ts'

/**
 * The default export of a TypeScript or JavaScript file of the user's. It may import `chronik/lab` and `chronik/engine`
 * even where chronik is not installed.
 */
export async function importUserModule(path: string): Promise<unknown> {
  // Imported by a variable, so that the bundler leaves it where it is installed.
  const name = 'jiti'
  const {createJiti} = (await import(name)) as typeof import('jiti')
  const entries = ['lab', 'engine'].map(entry => [`chronik/${entry}`, join(packageRoot(), 'dist', `${entry}.mjs`)])
  const jiti = createJiti(pathToFileURL(path).href, {alias: Object.fromEntries(entries), fsCache: false})
  const loaded = await jiti.import<{default?: unknown}>(path)
  return 'default' in loaded ? loaded.default : undefined
}
