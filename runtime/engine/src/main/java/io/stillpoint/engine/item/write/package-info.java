/**
 * Typed write executors. {@link ItemWriter} and {@link TransactionWriter} take {@link ItemAction}s
 * and know nothing of the request or response format. Both commit through {@link WriteCommitter},
 * which includes the changes that the {@link WriteContributors} derive. See
 * docs/internals/write-path.md.
 */
package io.stillpoint.engine.item.write;
