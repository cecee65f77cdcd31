/** The command {@code recover}, and the form in which it and the web console show a plan. */
package io.stillpoint.console.recovery;
