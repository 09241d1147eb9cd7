import * as fs from 'node:fs'
import {join} from 'node:path'
import {describe, expect, it, onTestFinished} from 'vitest'
import {ROOT} from '../../../../src/disk/power-loss/states/image.ts'
import {differenceOnDisk, readImage, writeImage} from '../../../../src/disk/power-loss/states/image-files.ts'
import {RestoredFiles} from '../../../../src/disk/power-loss/states/restored-files.ts'
import {isLinux} from '../../../helpers/linux.ts'
import {tempDir} from '../../../helpers/temp-dir.ts'

const SPARSE_BYTES = 1 << 20

function writeAt(path: string, at: number, text: string): void {
  const {atime, mtime} = fs.statSync(path)
  const fd = fs.openSync(path, 'r+')
  fs.writeSync(fd, text, at)
  fs.closeSync(fd)
  fs.utimesSync(path, atime, mtime)
}

function newDirectory(): string {
  const root = tempDir()
  fs.mkdirSync(`${root}/dir`)
  for (const name of ['a', 'b', 'dir/c', 'linked', 'sparse']) fs.writeFileSync(`${root}/${name}`, 'data')
  fs.truncateSync(`${root}/sparse`, SPARSE_BYTES)
  fs.linkSync(`${root}/linked`, `${root}/linked2`)
  fs.symlinkSync('a', `${root}/symlink`)
  return root
}

function listing(root: string): object[] {
  const names = fs.readdirSync(root, {recursive: true, encoding: 'utf8'}).sort()
  return names.map(name => {
    const [path, stats] = [join(root, name), fs.lstatSync(join(root, name))]
    const data = stats.isFile() ? fs.readFileSync(path, 'latin1') : stats.isSymbolicLink() && fs.readlinkSync(path)
    return {name, mode: stats.mode, links: stats.nlink, data}
  })
}

function removed(path: string): string {
  fs.rmSync(path, {recursive: true})
  return path
}

describe('an image in a real directory', () => {
  it.for<[string, string | undefined, (root: string) => void]>([
    ['a write that keeps the size and the time', 'a', root => writeAt(`${root}/a`, 1, 'x')],
    ['zeros over the data', 'a', root => writeAt(`${root}/a`, 0, '\0\0\0\0')],
    ['zeros after the data', 'a', root => fs.truncateSync(`${root}/a`, 9)],
    ['a write at the end of a hole', 'sparse', root => writeAt(`${root}/sparse`, SPARSE_BYTES - 1, 'x')],
    ['a new file', 'dir/new', root => fs.writeFileSync(`${root}/dir/new`, '')],
    ['a removal', 'dir/c', root => removed(`${root}/dir/c`)],
    ['a directory in place of a file', 'b', root => fs.mkdirSync(removed(`${root}/b`))],
    ['a symbolic link in place of a directory', 'dir', root => fs.symlinkSync('.', removed(`${root}/dir`))],
    ['another target', 'symlink', root => fs.symlinkSync('b', removed(`${root}/symlink`))],
    ['a hard link between equal files', undefined, root => fs.linkSync(`${root}/a`, removed(`${root}/b`))],
    ['a copy in place of a hard link', undefined, root => fs.writeFileSync(removed(`${root}/linked2`), 'data')],
    ['a name that is not UTF-8', 'caf\udce9', root => fs.mkdirSync(Buffer.from(`${root}/caf\xe9`, 'latin1'))],
    ['another mode', undefined, root => fs.chmodSync(`${root}/a`, 0o400)],
  ])('is restored after %s', ([, difference, change], {skip}) => {
    skip(!isLinux && difference === 'caf\udce9', 'APFS refuses a name that is not UTF-8')
    const root = newDirectory()
    const [image, before] = [readImage(root), listing(root)]
    const restored = new RestoredFiles()
    writeImage(image, root, restored)
    change(root)
    expect(differenceOnDisk(image, root, undefined, restored)).toBe(difference)
    writeImage(image, root, restored)
    expect(listing(root)).toEqual(before)
    expect(differenceOnDisk(image, root)).toBeUndefined()
  })

  it('follows an image that has changed since its restore', () => {
    const [root, restored] = [newDirectory(), new RestoredFiles()]
    const image = readImage(root)
    writeImage(image, root, restored)
    image.file(image.directory(ROOT).get('a')!).write(0, Buffer.from('D'))
    expect(differenceOnDisk(image, root, undefined, restored)).toBe('a')
    writeImage(image, root, restored)
    expect(fs.readFileSync(`${root}/a`, 'utf8')).toBe('Data')
  })

  it('keeps an equal file, and gives it the age of the others', () => {
    const root = newDirectory()
    const image = readImage(root)
    const fd = fs.openSync(`${root}/dir/c`, 'r')
    onTestFinished(() => fs.closeSync(fd))
    fs.futimesSync(fd, 1, 1)
    removed(`${root}/a`)
    writeImage(image, root)
    expect(fs.fstatSync(fd)).toMatchObject({nlink: 1, mtimeMs: fs.statSync(`${root}/a`).mtimeMs})
  })
})
