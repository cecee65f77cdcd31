/** Turns the requests of API clients and operators into backup, restore and transfer jobs. */
package io.stillpoint.backup.request;
