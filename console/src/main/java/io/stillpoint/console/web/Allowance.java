package io.stillpoint.console.web;

/** What a client may occupy before its request is authorized. The request's headers decide it. */
enum Allowance {
  ANONYMOUS(4 * 1024),

  /** Fits a viewer's longest command, and a query of the item explorer. */
  VIEWER(64 * 1024),

  /** Fits a part of an upload. */
  ADMINISTRATOR(512 * 1024),

  /** Fits an item with 400 KB of binary values, or of text with many escapes. */
  ITEM_EDITOR(1024 * 1024);

  private final int bodyBytes;

  Allowance(int bodyBytes) {
    this.bodyBytes = bodyBytes;
  }

  int bodyBytes() {
    return bodyBytes;
  }

  /**
   * Returns whether a slow client keeps its connection while others wait for one. An administrator
   * may upload a plugin over a slow link, but a viewer must not lock out the health probes.
   */
  boolean mayBeSlow() {
    return this == ADMINISTRATOR || this == ITEM_EDITOR;
  }
}
