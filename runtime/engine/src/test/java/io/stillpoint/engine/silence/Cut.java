package io.stillpoint.engine.silence;

import io.stillpoint.fixtures.network.TcpProxy.Loss;

/** The point in an example at which its server falls silent. The first round trip is 1. */
record Cut(Example example, int roundTrip, Loss loss) {
  @Override
  public String toString() {
    return example.name() + ", losing " + loss + " " + roundTrip;
  }
}
