/** Shell commands for access keys. */
package io.stillpoint.console.key;
