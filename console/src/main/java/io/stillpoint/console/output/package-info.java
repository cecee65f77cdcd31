/** Formats command output as readable text or as JSON. */
package io.stillpoint.console.output;
