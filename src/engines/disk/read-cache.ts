// What a built-in reader keeps between two readings of a directory whose every change is known.
import type {FileChange} from './api.ts'

/** Paths are absolute. A key must be unique among the values of its kind. */
export interface ReadCache {
  /** A value that no change affects. */
  always<T>(key: string, read: () => T): T
  /** A value that holds until any file or folder is created or removed. */
  ofNames<T>(key: string, read: () => T): T
  /** A value that holds until this file or folder changes. */
  ofPath<T>(path: string, key: string, read: () => T): T
  /** A value that holds until one of the first `end` bytes of this file changes. Its owner may raise `end`. */
  ofPrefix<T extends {end: number}>(file: string, read: () => T): T
}

/** For any other directory. Neither a size nor a time shows all damage, so everything is read again. */
export const NO_CACHE: ReadCache = {
  always: (_, read) => read(),
  ofNames: (_, read) => read(),
  ofPath: (_path, _key, read) => read(),
  ofPrefix: (_, read) => read(),
}

export class ChangeTrackingCache implements ReadCache {
  readonly #always = new Map<string, unknown>()
  readonly #ofNames = new Map<string, unknown>()
  readonly #ofPaths = new Map<string, Map<string, unknown>>()
  readonly #ofPrefixes = new Map<string, {end: number}>()

  always<T>(key: string, read: () => T): T {
    return kept(this.#always, key, read)
  }

  ofNames<T>(key: string, read: () => T): T {
    return kept(this.#ofNames, key, read)
  }

  ofPath<T>(path: string, key: string, read: () => T): T {
    const values = kept(this.#ofPaths, path, () => new Map<string, unknown>())
    return kept(values, key, read)
  }

  ofPrefix<T extends {end: number}>(file: string, read: () => T): T {
    return kept(this.#ofPrefixes, file, read)
  }

  /** It must get every change of the directory, with an absolute path. */
  invalidate({at, file, kind}: FileChange): void {
    if (kind === 'create' || kind === 'remove') this.#ofNames.clear()
    for (const path of this.#ofPaths.keys())
      if (isAtOrBelow(file, path) || isAtOrBelow(path, file)) this.#ofPaths.delete(path)
    for (const [path, {end}] of this.#ofPrefixes)
      if (isAtOrBelow(path, file) && (kind !== 'write' || at < end)) this.#ofPrefixes.delete(path)
  }

  clear(): void {
    for (const values of [this.#always, this.#ofNames, this.#ofPaths, this.#ofPrefixes]) values.clear()
  }
}

/** Both paths must be normalised. */
export function isAtOrBelow(path: string, folder: string): boolean {
  return path.startsWith(folder) && (path.length === folder.length || path[folder.length] === '/')
}

function kept<T>(values: Map<string, unknown>, key: string, read: () => T): T {
  if (!values.has(key)) values.set(key, read())
  return values.get(key) as T
}
