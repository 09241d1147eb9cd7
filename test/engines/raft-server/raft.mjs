// Raft as in the paper's figure 2, with ReadIndex and without snapshots. `mistake` makes one of its decisions wrong.

const HEARTBEAT_MS = 30
const ELECTION_MS = {min: 120, spread: 120}
const ENTRIES_PER_MESSAGE = 200

export class Raft {
  role = 'follower'
  commit = 0
  applied = 0
  values = new Map()
  #id
  #peers
  #storage
  #send
  #mistake
  #timer
  #votes = new Set()
  /** Of a leader, by peer: the next index to send, the last index that matches, and the newest round it confirmed. */
  #progress = new Map()
  /** A read waits for a majority to confirm a round of heartbeats that began after it. */
  #round = 0
  /** A new leader may lack committed values until it has committed this index, with which it began its term. */
  #firstReadableIndex = 0
  #reads = []
  #writes = []

  constructor({id, peers, storage, send, mistake}) {
    this.#id = id
    this.#peers = peers
    this.#storage = storage
    this.#send = (to, message) => send(to, {...message, from: id, term: storage.term})
    this.#mistake = mistake
    this.#resetElectionTimer()
  }

  /** Calls `done` with `ok`, with `rejected` if the write had no effect, or with `unknown`. */
  put(key, value, done) {
    if (this.role !== 'leader') return done('rejected')
    const storage = this.#storage
    storage.append(storage.lastIndex, [{term: storage.term, key, value}])
    this.#writes.push({index: storage.lastIndex, term: storage.term, done})
    this.#replicate()
  }

  /** Calls `done` with `ok` once `values` may be read, or with `rejected`. */
  confirmRead(done) {
    if (this.role !== 'leader') return done('rejected')
    this.#reads.push({round: ++this.#round, done})
    this.#replicate()
  }

  receive(message) {
    if (message.term > this.#storage.term) {
      this.#storage.setTermAndVote(message.term, null)
      this.#becomeFollower()
    }
    const isCurrent = message.term === this.#storage.term
    if (message.type === 'vote') this.#onVoteRequest(message, isCurrent)
    else if (message.type === 'append') this.#onAppend(message, isCurrent)
    else if (message.type === 'voted' && this.role === 'candidate') this.#onVoted(message, isCurrent)
    else if (message.type === 'appended' && isCurrent && this.role === 'leader') this.#onAppended(message)
  }

  #becomeFollower() {
    if (this.role === 'leader') this.#resetElectionTimer()
    this.role = 'follower'
    for (const read of this.#reads.splice(0)) read.done('rejected')
  }

  #resetElectionTimer() {
    clearTimeout(this.#timer)
    this.#timer = setTimeout(() => this.#campaign(), ELECTION_MS.min + Math.random() * ELECTION_MS.spread)
  }

  #campaign() {
    const storage = this.#storage
    storage.setTermAndVote(storage.term + 1, this.#id)
    this.role = 'candidate'
    this.#votes.clear()
    this.#resetElectionTimer()
    for (const peer of this.#peers)
      this.#send(peer, {type: 'vote', lastIndex: storage.lastIndex, lastTerm: storage.lastTerm})
    this.#countVote(this.#id)
  }

  #onVoteRequest({from, lastIndex, lastTerm}, isCurrent) {
    const storage = this.#storage
    const comparesLengths = lastTerm === storage.lastTerm || this.#mistake === 'vote-by-length'
    const isUpToDate = comparesLengths ? lastIndex >= storage.lastIndex : lastTerm > storage.lastTerm
    if (!isCurrent || !isUpToDate || (storage.vote ?? from) !== from) return
    storage.setTermAndVote(storage.term, from)
    this.#resetElectionTimer()
    this.#send(from, {type: 'voted'})
  }

  #onVoted({from}, isCurrent) {
    if (isCurrent || this.#mistake === 'count-stale-vote') this.#countVote(from)
  }

  #countVote(voter) {
    if (!this.#isMajority(this.#votes.add(voter).size)) return
    const storage = this.#storage
    this.role = 'leader'
    this.#progress = new Map(this.#peers.map(peer => [peer, {next: storage.lastIndex + 1, match: 0, round: 0}]))
    // Entries of earlier terms are committed only with one of this term.
    if (this.#mistake !== 'commit-earlier-term') storage.append(storage.lastIndex, [{term: storage.term}])
    this.#firstReadableIndex = this.#mistake === 'read-before-commit' ? 0 : storage.lastIndex
    this.#replicate()
  }

  #replicate() {
    clearTimeout(this.#timer)
    this.#timer = setTimeout(() => this.#replicate(), HEARTBEAT_MS)
    for (const peer of this.#peers) this.#sendEntries(peer)
    this.#advance()
  }

  #sendEntries(peer) {
    const log = this.#storage.entries
    const after = this.#progress.get(peer).next - 1
    const entries = log.slice(after + 1, after + 1 + ENTRIES_PER_MESSAGE)
    const request = {after, afterTerm: log[after].term, entries, commit: this.commit, round: this.#round}
    this.#send(peer, {type: 'append', ...request})
  }

  #onAppend({from, after, afterTerm, entries, commit, round}, isCurrent) {
    const storage = this.#storage
    // The response tells a deposed leader the new term. It carries no round, which would confirm a read in that term.
    if (!isCurrent) return this.#send(from, {type: 'appended', retryAfter: this.commit, round: 0})
    this.#becomeFollower()
    this.#resetElectionTimer()
    const previous = storage.entries[after]
    const matches = previous && (previous.term === afterTerm || this.#mistake === 'no-previous-term-check')
    if (!matches) return this.#send(from, {type: 'appended', retryAfter: this.commit, round})
    const firstNew = entries.findIndex((entry, at) => storage.entries[after + 1 + at]?.term !== entry.term)
    if (firstNew >= 0) storage.append(after + firstNew, entries.slice(firstNew))
    const match = after + entries.length
    if (this.#mistake === 'truncate-always' && storage.lastIndex > match) storage.append(match, [])
    const commitLimit = this.#mistake === 'commit-beyond-request' ? storage.lastIndex : match
    this.commit = Math.max(this.commit, Math.min(commit, commitLimit))
    this.#apply()
    this.#send(from, {type: 'appended', match, round})
  }

  #onAppended({from, match, retryAfter, round}) {
    const {lastIndex} = this.#storage
    const progress = this.#progress.get(from)
    progress.round = Math.max(progress.round, round)
    if (match === undefined) progress.next = Math.min(retryAfter, lastIndex) + 1
    else {
      progress.match = Math.max(progress.match, this.#mistake === 'match-own-last-index' ? lastIndex : match)
      progress.next = Math.max(progress.next, match + 1)
    }
    this.#advance()
  }

  #advance() {
    const {entries, lastIndex, term} = this.#storage
    const majorityHas = holds => this.#isMajority(1 + [...this.#progress.values()].filter(holds).length)
    const mayCountReplicas = index => entries[index].term === term || this.#mistake === 'commit-earlier-term'
    for (let index = lastIndex; index > this.commit && mayCountReplicas(index); index--)
      if (majorityHas(({match}) => match >= index)) this.commit = index
    this.#apply()
    if (this.commit < this.#firstReadableIndex) return
    const isConfirmed = read => this.#mistake === 'read-without-quorum' || majorityHas(({round}) => round >= read.round)
    while (this.#reads.length > 0 && isConfirmed(this.#reads[0])) this.#reads.shift().done('ok')
  }

  #apply() {
    const {entries, lastIndex} = this.#storage
    while (this.applied < Math.min(this.commit, lastIndex)) {
      const {key, value} = entries[++this.applied]
      if (key !== undefined) this.values.set(key, value)
    }
    for (const {index, term, done} of this.#writes.filter(({index}) => index <= this.applied))
      done(entries[index]?.term === term || this.#mistake === 'acknowledge-by-index' ? 'ok' : 'unknown')
    this.#writes = this.#writes.filter(({index}) => index > this.applied)
  }

  #isMajority(nodes) {
    return 2 * nodes > this.#peers.length + 1
  }
}
