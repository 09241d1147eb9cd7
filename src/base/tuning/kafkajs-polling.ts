import RequestQueue from 'kafkajs/src/network/requestQueue/index.js'
import {isTuned} from './switch.ts'

const {scheduleCheckPendingRequests} = RequestQueue.prototype

/** Each idle connection of kafkajs 2.2.4 would otherwise poll its request queue a thousand times a second. */
export function stopIdlePolling(): void {
  if (!isTuned()) return
  RequestQueue.prototype.scheduleCheckPendingRequests = function (this: RequestQueue): void {
    if (this.pending.length > 0) scheduleCheckPendingRequests.call(this)
  }
}
