/** A JMH benchmark of leasing a backend. */
@org.jspecify.annotations.NullMarked
package io.stillpoint.bench.lease;
