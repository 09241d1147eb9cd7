// The term, the vote and the log of one node, in a file to which lines are only appended.
import {closeSync, fdatasyncSync, fsyncSync, ftruncateSync, openSync, readFileSync, writeSync} from 'node:fs'
import {join} from 'node:path'

export class Storage {
  term = 0
  vote = null
  /** Index 0 is a placeholder, so that the first entry has a predecessor. */
  entries = [{term: 0}]
  #file

  constructor(dir) {
    const path = join(dir, 'log')
    this.#file = openSync(path, 'a')
    const text = readFileSync(path, 'latin1')
    const complete = text.slice(0, text.lastIndexOf('\n') + 1)
    for (const line of complete.split('\n').slice(0, -1)) this.#apply(JSON.parse(line))
    ftruncateSync(this.#file, complete.length)
    fsyncSync(this.#file)
    const folder = openSync(dir, 'r')
    fsyncSync(folder)
    closeSync(folder)
  }

  get lastIndex() {
    return this.entries.length - 1
  }

  get lastTerm() {
    return this.entries[this.lastIndex].term
  }

  setTermAndVote(term, vote) {
    this.#store({term, vote})
  }

  /** Replaces all entries after the index `after`. */
  append(after, entries) {
    this.#store({after, entries})
  }

  #store(record) {
    writeSync(this.#file, `${JSON.stringify(record)}\n`)
    fdatasyncSync(this.#file)
    this.#apply(record)
  }

  #apply({term, vote, after, entries}) {
    if (entries) this.entries.splice(after + 1, Infinity, ...entries)
    else Object.assign(this, {term, vote})
  }
}
