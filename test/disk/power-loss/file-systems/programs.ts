// Generates sequences of file operations, as Python.
import {oneOf, type Random, SeededRandom} from '../../../../src/base/random.ts'
import type {Tree} from '../undo/machine.ts'

/** What is durable before each program. */
export const INITIAL: Tree = {a: '1'.repeat(5_000), b: '2'.repeat(8_192), d: 'folder', 'd/c': '3'.repeat(100)}

const NAMES = ['a', 'b', 't', 'd/c', 'd/u']
const LENGTHS = [100, 700, 4_096, 9_000]

interface File {
  /** The variable that holds its descriptor. Files stay open, since a close can start a write. */
  fd: string
  size: number
}

/**
 * Each write has its own letter. `commit()` and `write_back(fd, page, pages)` stand for what the kernel may do at any
 * time, and have an effect only on a real file system. `withMetadata` adds modes, attributes and sockets, which a live
 * power loss does not all undo.
 */
export function programOf(seed: number, withMetadata = false): string {
  const random = new SeededRandom(seed)
  const generator = new Generator(random, withMetadata)
  const operations = Array.from({length: 3 + random.below(10)}, (_, i) => generator.next(String.fromCharCode(65 + i)))
  return [`a, b, c = rw('a'), rw('b'), rw('d/c')`, ...operations].join('\n')
}

class Generator {
  readonly #random: Random
  readonly #files = new Map<string, File>(
    ['a', 'b', 'd/c'].map(name => [name, {fd: name.slice(-1), size: INITIAL[name].length}]),
  )
  readonly #withMetadata: boolean
  #lastName = 'a'

  constructor(random: Random, withMetadata: boolean) {
    this.#withMetadata = withMetadata
    this.#random = random
  }

  next(letter: string): string {
    const random = this.#random
    const name = random.below(2) === 0 ? this.#lastName : oneOf(random, NAMES)
    const file = this.#files.get(name)
    this.#lastName = name
    if (!file) {
      this.#files.set(name, {fd: letter, size: 0})
      return `${letter} = rw('${name}', os.O_CREAT)`
    }
    if (this.#withMetadata && random.below(3) === 0)
      return oneOf(random, [`os.chmod('${name}', 0o700)`, `os.setxattr('${name}', 'user.a', b'')`, `bind('${letter}')`])
    const kind = oneOf(random, ['data', 'data', 'data', 'name', 'sync', 'kernel'] as const)
    if (kind === 'data') return this.#changeData(name, file, letter)
    if (kind === 'name') return this.#changeName(name, file, letter)
    if (kind === 'sync')
      return oneOf(random, [`os.fsync(${file.fd})`, `os.fdatasync(${file.fd})`, `sync('.')`, `sync('d')`])
    const writeBack = `write_back(${file.fd}, ${random.below(3)}, ${random.below(2)})`
    return oneOf(random, ['commit()', writeBack, `${writeBack}; commit()`])
  }

  #changeData(name: string, file: File, letter: string): string {
    const random = this.#random
    const length = oneOf(random, LENGTHS)
    const write = (at: number, fd = file.fd): string => {
      file.size = Math.max(file.size, at + length)
      return `os.pwrite(${fd}, b'${letter}' * ${length}, ${at})`
    }
    const resize = (size: number): number => {
      file.size = size
      return size
    }
    const append = (): string => write(file.size)
    const overwrite = (): string => write(random.below(file.size + 1))
    return oneOf(random, [
      append,
      append,
      overwrite,
      overwrite,
      () => write(file.size, `rw('${name}', os.O_DSYNC)`),
      () => `os.ftruncate(${file.fd}, ${resize(oneOf(random, [0, 50, 4_096, 20_000]))})`,
      () => `os.posix_fallocate(${file.fd}, 0, ${resize(file.size + 16_384)})`,
      () => `fd = rw('${name}', os.O_TRUNC); ${write(resize(0), 'fd')}; os.close(fd)`,
    ])()
  }

  #changeName(name: string, file: File, letter: string): string {
    const others = NAMES.filter(other => this.#files.get(other) !== file)
    const to = oneOf(this.#random, [...others, letter])
    const kind = oneOf(this.#random, ['rename', 'rename', 'rename', 'unlink', 'link', 'mkdir'] as const)
    if (kind === 'mkdir') return `os.mkdir('${letter}')`
    if (kind === 'link') return `os.link('${name}', '${letter}')`
    this.#files.delete(name)
    if (kind === 'unlink') return `os.unlink('${name}')`
    this.#files.set(to, file)
    this.#lastName = to
    return `os.rename('${name}', '${to}')`
  }
}
