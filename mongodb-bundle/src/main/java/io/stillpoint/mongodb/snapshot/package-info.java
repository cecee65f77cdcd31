/** Implements table snapshots as reads at a fixed cluster time. */
package io.stillpoint.mongodb.snapshot;
