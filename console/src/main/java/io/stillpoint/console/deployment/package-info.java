/** The commands for the instances, settings and operators that all servers share. */
package io.stillpoint.console.deployment;
