/** The cursor state machine shared by backends that read snapshots page by page. */
package io.stillpoint.support.snapshot;
