/** Commands that apply to the whole server: health, the poller and shutdown. */
package io.stillpoint.console.server;
