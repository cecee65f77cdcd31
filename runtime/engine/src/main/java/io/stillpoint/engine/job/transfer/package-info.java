/** Copies and compares tables page by page, from checkpoints and without snapshots. */
package io.stillpoint.engine.job.transfer;
