/** Copies and checksums table snapshots in bounded time slices. */
package io.stillpoint.engine.transfer;
