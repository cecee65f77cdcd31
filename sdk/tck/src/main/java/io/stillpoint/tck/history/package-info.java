/**
 * Models histories: client operations with their timing and outcomes. {@link
 * io.stillpoint.tck.history.History} records them and {@link io.stillpoint.tck.history.HistoryFile}
 * saves them. The subpackage {@code load} generates histories, and {@code check} verifies them.
 */
package io.stillpoint.tck.history;
