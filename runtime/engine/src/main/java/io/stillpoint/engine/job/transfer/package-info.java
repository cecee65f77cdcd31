/**
 * Copies and compares bulk data page by page, from checkpoints and without snapshots. Start at
 * {@link io.stillpoint.engine.job.transfer.Pipeline}.
 */
package io.stillpoint.engine.job.transfer;
