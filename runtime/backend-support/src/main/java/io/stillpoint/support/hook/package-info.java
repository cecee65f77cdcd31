/** The points at which tests can pause, observe or fail the code that ships. */
package io.stillpoint.support.hook;
