package io.stillpoint.engine.swap;

import java.util.Arrays;

/**
 * The current activity of a swap job. Operators see the constant names; the stored names are fixed.
 */
public enum SwapPhase {
  PENDING("BEGINNING"),
  STARTING_CAPTURE("CAPTURING"),
  CREATING_TARGET("CREATING"),
  COPYING("LOADING"),
  CATCHING_UP("CARRYING"),
  VERIFYING("VERIFYING"),
  FINAL_CATCH_UP("CATCHING_UP"),
  CUTTING_OVER("SWITCHING"),
  CLEANING_UP("ENDING");

  final String storedName;

  SwapPhase(String storedName) {
    this.storedName = storedName;
  }

  /** Decodes a stored name. The phase is only displayed, so an unknown name is not an error. */
  static SwapPhase decode(String name) {
    return Arrays.stream(values())
        .filter(phase -> phase.storedName.equals(name))
        .findFirst()
        .orElse(PENDING);
  }
}
