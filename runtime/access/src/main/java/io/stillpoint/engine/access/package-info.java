/** Access keys: their storage, revocation and recovery. */
package io.stillpoint.engine.access;
