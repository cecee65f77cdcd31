/** Counts requests and their capacity units, and finds the tables whose requests keep failing. */
package io.stillpoint.engine.metering;
