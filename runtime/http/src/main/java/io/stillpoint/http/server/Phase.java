package io.stillpoint.http.server;

/** Where the whole server is in its life. The endpoint answers requests in every phase. */
public enum Phase {
  /** Not ready, because the server may still lack some plugins, instances or settings. */
  STARTING,
  /** Ready whenever the engine is. */
  SERVING,
  /** Not ready, and each response closes its connection, so that clients move to other servers. */
  DRAINING
}
