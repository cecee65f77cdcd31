/** The console bundle's entry point, which registers the commands of the subpackages with Gogo. */
package io.stillpoint.console;
