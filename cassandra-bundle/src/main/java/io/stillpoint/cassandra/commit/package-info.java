/**
 * Commits batches atomically across partitions with lightweight transactions: lock, decide, apply
 * and publish. {@link io.stillpoint.cassandra.commit.CommitProtocol} is the only entry point. See
 * docs/internals/cassandra.md.
 */
package io.stillpoint.cassandra.commit;
