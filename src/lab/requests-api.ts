/** Tests what a late request does to transactions. It uses its own topics and producers. */
export interface LateRequests {
  /**
   * Runs the test cases for an API, and records a verdict for each. They are n/a if the brokers do not offer the
   * protocol. Needs `transactions`, `create-topics` and `client-links`.
   */
  run(api: 'EndTxn' | 'Produce', protocol: 'old' | 'KIP-890'): Promise<void>
}
