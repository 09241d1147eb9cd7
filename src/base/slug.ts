/** A name for a file or a lab: `Not synced: wal.log` becomes `not-synced-wal-log`. */
export function slug(words: string): string {
  return (words.toLowerCase().match(/[a-z\d]+/g) ?? []).join('-')
}
