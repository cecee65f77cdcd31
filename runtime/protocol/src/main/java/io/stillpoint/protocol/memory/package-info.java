/** Heap budgets for in-flight requests and responses. */
package io.stillpoint.protocol.memory;
