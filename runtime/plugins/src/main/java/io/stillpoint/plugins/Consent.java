package io.stillpoint.plugins;

/**
 * What an operator has agreed to in an update.
 *
 * @param discard in-memory instances may lose their tables
 * @param schemaUpgrade the new version may change its databases, so that there is no way back
 */
public record Consent(boolean discard, boolean schemaUpgrade) {
  public static final Consent NONE = new Consent(false, false);
}
