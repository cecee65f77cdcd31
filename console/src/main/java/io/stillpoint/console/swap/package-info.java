/** The commands that move tables between backend instances. */
package io.stillpoint.console.swap;
