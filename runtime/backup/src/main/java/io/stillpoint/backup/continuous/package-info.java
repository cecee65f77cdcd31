/**
 * Archives base copies and change logs to the backup store, and reads a table as of any time from
 * them. See docs/internals/change-log.md.
 */
package io.stillpoint.backup.continuous;
