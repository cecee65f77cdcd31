/**
 * Checks histories for linearizability and index consistency. The entry point is {@link
 * io.stillpoint.tck.history.check.HistoryChecker}.
 */
package io.stillpoint.tck.history.check;
