/** The roles and issuers that operators declare. */
package io.stillpoint.engine.access.role;
