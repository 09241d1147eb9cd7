import {homedir} from 'node:os'
import {join} from 'node:path'

/** The directory in which engines keep the releases that they install. It may not exist yet. */
export function cacheDir(): string {
  return join(process.env.XDG_CACHE_HOME || join(homedir(), '.cache'), 'chronik')
}

/** Compares by number, so 3.9.1 is older than 3.10. */
export function isOlder(release: string, than: string): boolean {
  return release.localeCompare(than, 'en', {numeric: true}) < 0
}
