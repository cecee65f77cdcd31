/** Contracts of durable backends: restarts, kills, power loss and disk errors. */
package io.stillpoint.tck.durability;
