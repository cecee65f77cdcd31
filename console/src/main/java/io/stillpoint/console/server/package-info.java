/** Commands that apply to the whole server: the poller and shutdown. */
package io.stillpoint.console.server;
