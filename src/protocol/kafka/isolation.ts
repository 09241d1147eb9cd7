/** The isolation level of consumers that see no records of open and aborted transactions. The other one is 0. */
export const READ_COMMITTED = 1
