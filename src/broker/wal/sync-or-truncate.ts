import type {DiskFile} from '../../base/io/ports.ts'

/**
 * Syncs what was appended behind `syncedBytes`, and removes it if that fails. Linux would never write those pages, but
 * would keep them in its cache, where the next start of the node would find them and append behind them.
 */
export async function syncOrTruncate(file: DiskFile, syncedBytes: number): Promise<void> {
  try {
    await file.sync()
  } catch (error) {
    await file.truncate(syncedBytes).catch(() => undefined)
    throw error
  }
}
