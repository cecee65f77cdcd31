/**
 * The coordination contract's tests beyond revisions and intents: jobs, owners, publications,
 * restores. Each assertion has an ID (docs/internals/coordination.md).
 */
package io.stillpoint.tck.coordination;
