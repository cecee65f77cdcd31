/** The master key, and the signatures that it gives to stored records. */
package io.stillpoint.engine.deployment.masterkey;
