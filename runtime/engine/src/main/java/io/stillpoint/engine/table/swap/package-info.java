/**
 * Moves a table between backend instances while it serves requests (RT-5). Start reading at {@code
 * SwapTransitions}. docs/internals/swap.md describes the steps and the effect of a crash at each.
 */
package io.stillpoint.engine.table.swap;
