/**
 * Decides whether a database or a backup store is this server's to write to. Callers gather {@link
 * io.stillpoint.engine.deployment.ownership.Evidence}, and act on the result of {@link
 * io.stillpoint.engine.deployment.ownership.OwnershipRules#decide}. Nothing here reads or writes.
 * See docs/internals/ownership.md.
 */
package io.stillpoint.engine.deployment.ownership;
