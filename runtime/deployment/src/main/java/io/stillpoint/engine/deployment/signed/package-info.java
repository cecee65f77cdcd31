/**
 * The signed record of what operators have decided, and the rules by which it outlasts a restore of
 * the metadata store. See docs/internals/deployment.md.
 */
package io.stillpoint.engine.deployment.signed;
