/** Implements table snapshots and online database copies (docs/operating/snapshots.md). */
package io.stillpoint.sqlite.snapshot;
