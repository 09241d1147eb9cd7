// The term, the vote and the log of one node, in a file to which lines are only appended.
import {fdatasyncSync, fsyncSync, ftruncateSync, openSync, readFileSync, writeSync} from 'node:fs'
import {join} from 'node:path'
import {readSnapshot, syncPath, writeSnapshot} from './snapshots.mjs'

export class Storage {
  term = 0
  vote = null
  snapshotIndex = 0
  /** By index. Of those up to `snapshotIndex`, only the term of the last one is known. */
  entries = [{term: 0}]
  #dir
  #mistake
  #file

  constructor(dir, mistake) {
    this.#dir = dir
    this.#mistake = mistake
    const path = join(dir, 'log')
    this.#file = openSync(path, 'a')
    const text = readFileSync(path, 'latin1')
    // A power loss may keep later pages of the last write and lose an earlier one, which then reads as zeros.
    const [beforeHole] = text.split('\0', 1)
    const complete = beforeHole.slice(0, beforeHole.lastIndexOf('\n') + 1)
    for (const line of complete.split('\n').slice(0, -1)) this.#apply(JSON.parse(line))
    ftruncateSync(this.#file, complete.length)
    fsyncSync(this.#file)
    syncPath(dir)
  }

  get lastIndex() {
    return this.entries.length - 1
  }

  get lastTerm() {
    return this.entries[this.lastIndex].term
  }

  setTermAndVote(term, vote) {
    this.#store({term, vote}, {syncs: this.#mistake !== 'vote-not-synced'})
  }

  /** Replaces all entries after the index `after`. */
  append(after, entries, {syncs = true} = {}) {
    this.#store({after, entries}, {syncs})
  }

  /** Replaces the whole log. */
  installSnapshot({index, lastTerm, values}) {
    writeSnapshot(this.#dir, {index, values}, this.#mistake)
    this.#store({snapshot: {index, lastTerm}}, {syncs: true})
  }

  readSnapshot() {
    return readSnapshot(this.#dir, this.snapshotIndex)
  }

  #store(record, {syncs}) {
    writeSync(this.#file, `${JSON.stringify(record)}\n`)
    if (syncs) fdatasyncSync(this.#file)
    this.#apply(record)
  }

  #apply({term, vote, after, entries, snapshot}) {
    if (snapshot) {
      this.snapshotIndex = snapshot.index
      this.entries = []
      this.entries[snapshot.index] = {term: snapshot.lastTerm}
    } else if (entries) this.entries.splice(after + 1, Infinity, ...entries)
    else Object.assign(this, {term, vote})
  }
}
