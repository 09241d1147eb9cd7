import {join} from 'node:path'
import {pathToFileURL} from 'node:url'
import {messageOf} from '../../errors.ts'
import {packageRoot} from '../../package-root.ts'

/**
 * The default export of a TypeScript or JavaScript file of the user's. It may import `chronik/lab` and `chronik/engine`
 * even where chronik is not installed.
 */
export async function importUserModule(path: string): Promise<unknown> {
  // The name is a variable so that the bundler keeps this import external.
  const name = 'jiti'
  const {createJiti} = (await import(name)) as typeof import('jiti')
  const entries = ['lab', 'engine'].map(entry => [`chronik/${entry}`, join(packageRoot(), 'dist', `${entry}.mjs`)])
  const jiti = createJiti(pathToFileURL(path).href, {alias: Object.fromEntries(entries), fsCache: false})
  const loaded = await jiti.import<{default?: unknown}>(path).catch((error: unknown) => {
    // Jest's sandbox has no import(). The synchronous loader lacks only top-level await.
    if (messageOf(error).includes('dynamic import callback')) return jiti(path) as {default?: unknown}
    throw error
  })
  return 'default' in loaded ? loaded.default : undefined
}
