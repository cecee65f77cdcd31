/** Saves the state of a deployment in the backup store, and rebuilds a lost one from it. */
package io.stillpoint.backup.recovery;
