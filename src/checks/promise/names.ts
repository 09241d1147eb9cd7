export const PROMISES = ['synced', 'kafka'] as const
export type PromiseName = (typeof PROMISES)[number]
