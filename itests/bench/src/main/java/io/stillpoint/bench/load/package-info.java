/** Generates requests. */
@org.jspecify.annotations.NullMarked
package io.stillpoint.bench.load;
