/** Chooses the thread on which reads and writes decode items and evaluate expressions. */
package io.stillpoint.engine.item.evaluation;
