/** Loads places through an unmodified AWS SDK and queries them. */
@org.jspecify.annotations.NullMarked
package io.stillpoint.examples.cities;
