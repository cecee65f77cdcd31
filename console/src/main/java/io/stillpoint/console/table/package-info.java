/** The {@code table:} commands, which inspect tables and remove orphans. */
package io.stillpoint.console.table;
