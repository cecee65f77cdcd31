/**
 * Swaps: a table moves from one backend instance to another while it serves (RT-5). docs/operating/swap.md
 * has the states, and what a crash at each of them leaves.
 */
package io.stillpoint.engine.swap;
