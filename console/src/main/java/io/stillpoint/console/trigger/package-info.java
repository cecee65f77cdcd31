/** The commands for stream triggers. */
package io.stillpoint.console.trigger;
