/**
 * Detects and resolves disagreements between the name registry and the instances after a restore or
 * data loss: names without a table, and tables without a name.
 */
package io.stillpoint.engine.recovery;
