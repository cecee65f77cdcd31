/** Bounds the time and load of monitoring calls, which may reach an unresponsive database. */
package io.stillpoint.console.probe;
