/** Takes and compares measurements. */
@org.jspecify.annotations.NullMarked
package io.stillpoint.bench.measure;
