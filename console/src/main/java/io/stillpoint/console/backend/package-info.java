/** The {@code backend:} commands, which inspect instances and manage backend bundles. */
package io.stillpoint.console.backend;
