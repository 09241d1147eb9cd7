// Traces a program, and asks the model of crash states whether it allows a directory tree.
import {isDeepStrictEqual} from 'node:util'
import type {FileSystemModel} from '../../../../src/base/contracts/power-loss.ts'
import {DiskHistory} from '../../../../src/disk/power-loss/states/disk-history.ts'
import {readFile} from '../../../../src/disk/power-loss/states/file-contents.ts'
import {type Image, isSpecial} from '../../../../src/disk/power-loss/states/image.ts'
import {readImage} from '../../../../src/disk/power-loss/states/image-files.ts'
import {
  allowedLoss,
  losableSteps,
  NOTHING,
  ONLY_LAST_BLOCK,
  ONLY_LENGTH,
  type Remainder,
} from '../../../../src/disk/power-loss/states/loss.ts'
import {imageAfter} from '../../../../src/disk/power-loss/states/power-loss.ts'
import {PAGE_BYTES, SECTOR_BYTES, SparseFile} from '../../../../src/disk/power-loss/states/sparse-file.ts'
import {grows, isWrite, type Step, truncatesIntoBlock} from '../../../../src/disk/power-loss/states/step.ts'
import {idAt} from '../../../../src/disk/power-loss/undo/file-id.ts'
import type {Mechanism} from '../../../../src/disk/power-loss/undo/mechanism.ts'
import {TraceControl} from '../../../../src/disk/tracer/control.ts'
import type {FileOperation} from '../../../../src/disk/tracer/records.ts'
import {Machine, runs, type Tree} from '../undo/machine.ts'
import {INITIAL} from './programs.ts'

/** What loop-device.py gives a program besides the prelude of a `Machine`. */
const PRELUDE = `
import socket
commit = write_back = lambda *_: None
def poke(fd, at, data): mmap.mmap(fd, 0)[at:at + len(data)] = data
def bind(name): socket.socket(socket.AF_UNIX).bind(name)`

export async function traced(program: string, mechanism: Mechanism): Promise<{machine: Machine; history: DiskHistory}> {
  const machine = new Machine(mechanism, INITIAL)
  const control = new TraceControl(machine.side)
  control.reset({recordsData: true})
  const history = new DiskHistory(readImage(machine.root))
  history.bind(new Map([...history.current.walk()].map(({path, inode}) => [idAt(`${machine.root}/${path}`)!, inode])))
  await machine.run(`${PRELUDE}\n${program}`)
  for (const operation of inPieces(control.readAll())) history.add(operation)
  history.addLastMappedWrites(path => readFile(`${machine.root}/${path}`))
  return {machine, history}
}

/** Splits the writes at each sector and each offset that the program uses, so that no piece can be torn. */
function inPieces(operations: readonly FileOperation[]): FileOperation[] {
  const sizes = Object.values(INITIAL).map(text => text.length)
  const offsets = [...sizes, ...operations.flatMap(({at, length}) => [at, at + length])]
  return operations.flatMap(operation => {
    const {kind, at, length, data} = operation
    if (kind !== 'write') return [operation]
    const pieces: FileOperation[] = []
    for (let from = at, to = at; from < at + length; from = to) {
      to = Math.min(from - (from % SECTOR_BYTES) + SECTOR_BYTES, ...offsets.filter(offset => offset > from))
      pieces.push({...operation, at: from, length: to - from, data: data?.subarray(from - at, to - at)})
    }
    return pieces
  })
}

/** An executable file, or one with an attribute, has a second entry `NAME marks`. */
export function treeOf(image: Image): Tree {
  const textOf = (file: SparseFile): string =>
    Array.from({length: Math.ceil(file.size / PAGE_BYTES)}, (_, page) => file.page(page).toString('latin1')).join('')
  return Object.fromEntries(
    [...image.walk()].flatMap(({path, inode, content}) => {
      const mode = image.modes.get(inode) ?? 0
      if (!(content instanceof SparseFile) || isSpecial(mode)) return [[path, isSpecial(mode) ? 'socket' : 'folder']]
      const marks = (mode & 0o100 ? '+x' : '') + (image.attributes.has(inode) ? '+attribute' : '')
      return [[path, textOf(content)], ...(marks ? [[`${path} marks`, marks]] : [])]
    }),
  )
}

/** `A3 B1` for each file that holds `AAAB`. */
export function summary(tree: Tree): Tree {
  return Object.fromEntries(
    Object.entries(tree).map(([path, text]) => [path, /^(folder|socket|\+.*)$/.test(text) ? text : runs(text)]),
  )
}

/** For each end of the journal, asks for the loss of the writes that the tree lacks, and compares the result. */
export function allows(history: DiskHistory, fileSystem: Exclude<FileSystemModel, 'posix'>, tree: Tree): boolean {
  const cut = history.steps.length
  const losable = losableSteps(history, cut, fileSystem, () => false)
  const after = (choose: (step: Step) => Remainder | undefined): Image =>
    imageAfter(history, cut, allowedLoss(history, cut, fileSystem, losable, choose))
  return [undefined, ...losable.filter(step => !isWrite(step))].some(firstLost => {
    const ofMetadata = (step: Step): Remainder | undefined => (step === firstLost ? NOTHING : undefined)
    const texts = new Map([...after(ofMetadata).walk()].map(({path, inode}) => [inode, tree[path]]))
    const ofWrite = (step: Step): Remainder | undefined => {
      const {at, length, data} = step.operation
      const text = texts.get(step.inode) ?? ''
      const isOnDisk = step.operation.isMapped
        ? Buffer.from(text.slice(at, at + length), 'latin1').equals(data!)
        : text.charCodeAt(at) === data?.[0]
      if (isOnDisk) return undefined
      return grows(step) && at + length <= text.length ? ONLY_LENGTH : NOTHING
    }
    const lostTruncations = losable.filter(step => truncatesIntoBlock(step) && step.index >= (firstLost?.index ?? cut))
    const subsets = lostTruncations.reduce<Step[][]>((all, step) => all.flatMap(it => [it, [...it, step]]), [[]])
    return subsets.some(written => {
      const image = after(step =>
        isWrite(step) ? ofWrite(step) : written.includes(step) ? ONLY_LAST_BLOCK : ofMetadata(step),
      )
      return isDeepStrictEqual(treeOf(image), tree)
    })
  })
}
