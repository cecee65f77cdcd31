/** Connects the HTTP server to Declarative Services and Configuration Admin. */
package io.stillpoint.http.component;
