// A stand-in for your library. It keeps its state in memory, and appends each change to a file as one line of JSON.
import {closeSync, fsyncSync, openSync, readdirSync, readFileSync, renameSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'

const EMPTY = {
  // only kv
  pairs: [],
  // only log
  vote: [0, 0],
  first: 1,
  // only log queue
  values: [],
  // end only
}

/** Each function returns the fields of the state that its change replaces. */
const CHANGES = {
  restore: (_, state) => state,
  // only kv
  put: ({pairs}, added) => ({pairs: [...new Map([...pairs, ...added])]}),
  delete: ({pairs}, key) => ({pairs: pairs.filter(([other]) => other !== key)}),
  // only log queue
  append: ({values}, added) => ({values: [...values, ...added]}),
  // only log
  truncate: ({first, values}, index) => ({values: values.slice(0, index - first)}),
  compact: ({first, values}, index) => ({first: index, values: values.slice(index - first)}),
  vote: (_, vote) => ({vote}),
  // only queue
  pop: ({values}) => ({values: values.slice(1)}),
  // end only
}

export class Store {
  #directory
  #state = EMPTY
  /** Only a file that this store has written is appended to, because any other may end with a partial line. */
  #file

  constructor(directory) {
    this.#directory = directory
    if (!readdirSync(directory).includes('data')) return
    for (const change of readChanges(join(directory, 'data'))) this.#apply(change)
  }

  close() {
    const file = this.#file
    this.#file = undefined
    if (file !== undefined) closeSync(file)
  }

  /** Replaces the file atomically with one that holds the whole state in its first line. */
  rewrite() {
    this.close()
    const temporary = join(this.#directory, 'data.tmp')
    this.#file = openSync(temporary, 'w')
    this.#closingOnError(() => {
      this.#append(['restore', this.#state])
      renameSync(temporary, join(this.#directory, 'data'))
      syncDirectory(this.#directory)
    })
  }

  // only kv
  get(key) {
    return this.#state.pairs.find(([other]) => other === key)?.[1]
  }

  keys() {
    return this.#state.pairs.map(([key]) => key)
  }

  put(keysAndValues) {
    const pairs = []
    for (let i = 0; i < keysAndValues.length; i += 2) pairs.push(keysAndValues.slice(i, i + 2))
    this.#commit(['put', pairs])
  }

  delete(key) {
    this.#commit(['delete', key])
  }

  // only log
  read() {
    return this.#state
  }

  append(index, added) {
    const {first, values} = this.#state
    if (index !== first + values.length) throw new Error(`index ${index} does not follow the last entry`)
    this.#commit(['append', added])
  }

  truncate(index) {
    this.#commit(['truncate', index])
  }

  compact(index) {
    if (index > this.#state.first) this.#commit(['compact', index])
  }

  installSnapshot(index) {
    this.#commit(['compact', index + 1])
  }

  vote() {
    return this.#state.vote
  }

  setVote(term, node) {
    this.#commit(['vote', [term, node]])
  }

  // only queue
  push(value) {
    this.#commit(['append', [value]])
  }

  pop() {
    const [oldest] = this.#state.values
    if (oldest !== undefined) this.#commit(['pop'])
    return oldest
  }

  // end only
  #commit(change) {
    if (this.#file === undefined) this.rewrite()
    this.#closingOnError(() => this.#append(change))
    this.#apply(change)
  }

  #append(change) {
    writeFileSync(this.#file, `${JSON.stringify(change)}\n`)
    fsyncSync(this.#file)
  }

  #apply([name, argument]) {
    this.#state = {...this.#state, ...CHANGES[name](this.#state, argument)}
  }

  /** After an error, nobody knows what the file holds, so the next change begins a new one. */
  #closingOnError(write) {
    try {
      write()
    } catch (error) {
      this.close()
      throw error
    }
  }
}

/** A crash can leave the last line incomplete. Its change was not acknowledged. */
function readChanges(path) {
  const changes = []
  try {
    for (const line of readFileSync(path, 'utf8').split('\n').slice(0, -1)) changes.push(JSON.parse(line))
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error
  }
  return changes
}

function syncDirectory(path) {
  const directory = openSync(path, 'r')
  try {
    fsyncSync(directory)
  } finally {
    closeSync(directory)
  }
}
