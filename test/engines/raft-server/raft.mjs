// Raft as in the paper's figure 2, with ReadIndex and InstallSnapshot. `mistake` makes one of its decisions wrong.

const HEARTBEAT_MS = 30
const ELECTION_MS = {min: 120, spread: 120}

export class Raft {
  role = 'follower'
  commit = 0
  applied = 0
  values = new Map()
  #id
  #peers
  #storage
  #send
  #snapshotLag
  #entriesPerMessage
  #mistake
  #keysLeftOutOfSnapshots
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

  constructor({id, peers, storage, send, snapshotLag = Infinity, entriesPerMessage = 200, mistake}) {
    this.#id = id
    this.#peers = peers
    this.#storage = storage
    this.#send = (to, message) => send(to, {...message, from: id, term: storage.term})
    this.#snapshotLag = snapshotLag
    this.#entriesPerMessage = entriesPerMessage
    this.#mistake = mistake
    this.#keysLeftOutOfSnapshots = new Set(
      mistake === 'snapshot-since-start' ? storage.entries.map(({key}) => key) : [],
    )
    this.#loadSnapshot()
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
    else if (message.type === 'snapshot' && isCurrent) this.#onSnapshot(message)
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
    // A follower that needs a snapshot rejects this request, which shows that it is there to receive one.
    const after = this.#needsSnapshot(peer) ? this.applied : this.#progress.get(peer).next - 1
    const entries = log.slice(after + 1, after + 1 + this.#entriesPerMessage)
    const request = {after, afterTerm: log[after].term, entries, commit: this.commit, round: this.#round}
    this.#send(peer, {type: 'append', ...request})
  }

  #needsSnapshot(peer) {
    return this.#progress.get(peer).next <= Math.max(this.#storage.snapshotIndex, this.applied - this.#snapshotLag)
  }

  #sendSnapshot(peer) {
    const index = this.applied
    const values = [...this.values].filter(([key]) => !this.#keysLeftOutOfSnapshots.has(key))
    this.#send(peer, {type: 'snapshot', index, lastTerm: this.#storage.entries[index].term, values})
    this.#progress.get(peer).next = index + 1
  }

  #onSnapshot({from, index, lastTerm, values}) {
    this.#becomeFollower()
    this.#resetElectionTimer()
    if (index > this.commit && this.#storage.entries[index]?.term !== lastTerm) {
      this.#storage.installSnapshot({index, lastTerm, values})
      this.#loadSnapshot()
    }
    this.#send(from, {type: 'appended', match: index, round: 0})
  }

  #loadSnapshot() {
    this.values = new Map(this.#storage.readSnapshot())
    this.commit = this.#storage.snapshotIndex
    this.applied = this.commit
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
    this.#storeNewEntries(after, entries)
    const match = after + entries.length
    if (this.#mistake === 'truncate-always' && storage.lastIndex > match) storage.append(match, [])
    const commitLimit = this.#mistake === 'commit-beyond-request' ? storage.lastIndex : match
    this.commit = Math.max(this.commit, Math.min(commit, commitLimit))
    this.#apply()
    this.#send(from, {type: 'appended', match, round})
  }

  #storeNewEntries(after, entries) {
    const firstNew = entries.findIndex(({term}, at) => {
      const own = this.#storage.entries[after + 1 + at]
      return !own || (own.term !== term && this.#mistake !== 'keep-conflicting-entries')
    })
    const syncs = this.#mistake !== 'follower-does-not-sync'
    if (firstNew >= 0) this.#storage.append(after + firstNew, entries.slice(firstNew), {syncs})
  }

  #onAppended({from, match, retryAfter, round}) {
    const {lastIndex} = this.#storage
    const progress = this.#progress.get(from)
    progress.round = Math.max(progress.round, round)
    if (match === undefined) {
      progress.next = Math.min(retryAfter, lastIndex) + 1
      if (this.#needsSnapshot(from)) this.#sendSnapshot(from)
    } else {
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
    this.#answerWrites()
  }

  #answerWrites() {
    const keepsWrites = this.#mistake === 'keep-waiting-writes'
    if (keepsWrites && this.role !== 'leader') return
    const ignoresTerms = keepsWrites || this.#mistake === 'acknowledge-by-index'
    for (const {index, term, done} of this.#writes.filter(({index}) => index <= this.applied))
      done(ignoresTerms || this.#storage.entries[index]?.term === term ? 'ok' : 'unknown')
    this.#writes = this.#writes.filter(({index}) => index > this.applied)
  }

  #isMajority(nodes) {
    return 2 * nodes > this.#peers.length + 1
  }
}
