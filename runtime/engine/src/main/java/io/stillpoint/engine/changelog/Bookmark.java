package io.stillpoint.engine.changelog;

/**
 * A place between two records of a log, which also identifies the records before it. After a
 * rollback of the database, the log reaches the same positions again, but with other nonces.
 *
 * @param position the position at which reading continues
 * @param nonce the {@linkplain Chunk#nonce nonce} of the chunk with the preceding record
 */
public record Bookmark(long position, int nonce) {}
