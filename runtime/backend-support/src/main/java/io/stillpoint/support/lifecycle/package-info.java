/** Runs a backend instance: service registration, status reporting and reconnection. */
package io.stillpoint.support.lifecycle;
