package io.stillpoint.console.web;

/** Who may use a {@link Route}. {@link AccessPolicy#authorize} has the rules. */
enum Audience {
  /** Anyone, under any host name, because load balancers use their own. */
  PROBE,
  /** A {@link #READER} or the holder of the {@code metricsToken}, under any host name. */
  SCRAPER,
  /** Anyone but the pages of another site, which the following constants exclude too. */
  VISITOR,
  /** A user who has signed in, or who reaches a listener on loopback directly. */
  READER,
  /** A user with a session or an operator's token. */
  SIGNED_IN,
  /** Any operator. A session has only the actions of the pages, which the settings limit. */
  REMOTE_SHELL,
  /** An administrator. A shell command that the route runs checks its own grants. */
  ADMINISTRATOR,
  /** An administrator who may choose the instance of a table. */
  TABLE_MOVER,
  /** An administrator who may change plugins. */
  CODE_INSTALLER,
  /** A user who may read items, while the item explorer is on. */
  ITEM_READER,
  /** A user who may edit items, while the item explorer is on. */
  ITEM_EDITOR
}
