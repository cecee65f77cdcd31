/** Concurrency helpers. Thread creation and backoff depend only on the JDK. */
package io.stillpoint.support.concurrent;
