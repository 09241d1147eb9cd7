import {type Elf, stringIn, u64} from './elf.ts'

const SYMBOL_BYTES = 24
const STT_FUNC = 2

/** Gives the symbol of the function that contains an address. */
export type Symbols = (address: number) => string | undefined

export function symbolsOf(elf: Elf): Symbols | undefined {
  const section = elf.section('.symtab') ?? elf.section('.dynsym')
  if (!section) return undefined
  const table = elf.read(section.offset, section.size)
  const names = elf.contentsOf(elf.sections[section.link])
  return address => {
    for (let at = 0; at + SYMBOL_BYTES <= table.length; at += SYMBOL_BYTES) {
      const start = u64(table, at + 8)
      // The size must cover the address: in a stripped file, the nearest symbol belongs to another function.
      if ((table[at + 4] & 0xf) === STT_FUNC && start <= address && address < start + u64(table, at + 16))
        return stringIn(names.read(table.readUInt32LE(at), 4096))
    }
    return undefined
  }
}
