/** Shell commands for jobs of every kind, and the display of a job. */
package io.stillpoint.console.job;
