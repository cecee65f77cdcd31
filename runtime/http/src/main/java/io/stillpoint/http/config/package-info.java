/** Declares and validates the configuration of the HTTP endpoint. */
package io.stillpoint.http.config;
