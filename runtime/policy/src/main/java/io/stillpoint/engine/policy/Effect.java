package io.stillpoint.engine.policy;

/** What a statement does to the requests that it matches. */
public enum Effect {
  ALLOW,
  DENY;

  @Override
  public String toString() {
    return this == ALLOW ? "Allow" : "Deny";
  }
}
