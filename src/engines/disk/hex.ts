import type {ReadOnlyFiles} from '../../base/io/ports.ts'

const BYTES_A_LINE = 16
export const HEX_BYTES_MAX = 4096

/** A hex dump of a record or batch. Of a long one, it shows the start, or the part with the byte `focus`. */
export function hexLines(files: ReadOnlyFiles, path: string, piece: {at: number; bytes: number}, focus = 0): string[] {
  const end = piece.at + piece.bytes
  const from = focus >= piece.at + HEX_BYTES_MAX && focus < end ? focus - (focus % BYTES_A_LINE) : piece.at
  const buffer = new Uint8Array(Math.min(end - from, HEX_BYTES_MAX))
  const read = files.readAt(path, from, buffer)
  const lines = hexView(buffer.subarray(0, read), from)
  return from + read < end ? [...lines, `${' '.repeat(8)}… ${end - from - read} bytes more`] : lines
}

/**
 * Each line has the file position (decimal, as in FILE@BYTE), hex in two halves, and printable ASCII. Repeated lines
 * are shown as one `*`.
 */
export function hexView(bytes: Uint8Array, at: number): string[] {
  const lines: string[] = []
  const width = Math.max(6, String(at + bytes.length).length)
  let before = ''
  for (let i = 0; i < bytes.length; i += BYTES_A_LINE) {
    const row = [...bytes.subarray(i, i + BYTES_A_LINE)]
    const last = i + BYTES_A_LINE >= bytes.length
    const same = row.join() === before
    before = row.join()
    if (same && !last) {
      if (!lines.at(-1)?.endsWith('*')) lines.push(`${' '.repeat(width)}  *`)
      continue
    }
    const hex = row.map((b, n) => `${n === 8 ? ' ' : ''}${b.toString(16).padStart(2, '0')}`).join(' ')
    const text = row.map(b => (b >= 0x20 && b < 0x7f ? String.fromCharCode(b) : '.')).join('')
    lines.push(`${String(at + i).padStart(width)}  ${hex.padEnd(BYTES_A_LINE * 3)}  |${text}|`)
  }
  return lines
}
