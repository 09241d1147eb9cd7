/** How many comparisons of each kind the analysis of a history has made. Each could have shown an anomaly. */
export class Compared {
  /** Acknowledged writes that a final read covers. */
  writes = 0
  /** Distinct values that any read has returned. */
  valuesRead = 0
  /** Observations of an offset after its first one. */
  offsetsSeenAgain = 0
  /** Records of earlier reads that the final read had to return. */
  earlierReads = 0
  /** Pairs of successive sends of one process, and of successive records that one process has read. */
  sendPairs = 0
  readPairs = 0
  /** Sends and responses that an earlier operation, or their own records, give a lower bound. */
  inRealTime = 0
}
