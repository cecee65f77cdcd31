/**
 * Implements DynamoDB's HTTP conventions: header validation, protocol errors and response encoding.
 */
package io.stillpoint.http.protocol;
