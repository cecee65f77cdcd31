package io.stillpoint.format.entry;

import static io.stillpoint.format.entry.VectorEntry.element;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.format.table.VectorSchema;
import java.util.Arrays;

/**
 * Compares one vector with stored ones, in place. Sums are doubles, in which no product of floats
 * overflows or underflows, so every score is finite. The loops add four terms at a time, so that
 * fewer additions wait for each other. See docs/decisions/vector-search.md. Thread-safe.
 */
public final class VectorScorer {
  private final VectorSchema.Distance distance;
  private final double[] query;
  private final double squaredNorm;

  /** Creates a scorer for the result of {@link VectorEntry#encode}. */
  public VectorScorer(VectorSchema.Distance distance, Bytes vector) {
    this.distance = distance;
    query = new double[vector.length() / Float.BYTES];
    Arrays.setAll(query, i -> element(vector.array(), 0, i));
    squaredNorm = dotProduct(vector.array(), 0);
  }

  /** Returns the square of the length of this scorer's own vector. */
  double squaredNorm() {
    return squaredNorm;
  }

  /** Returns the score of a {@link VectorEntry} value (API Reference, SearchVectors). */
  public double score(Bytes value) {
    byte[] bytes = value.array();
    int offset = bytes.length - Float.BYTES * query.length;
    return switch (distance) {
      case COSINE -> cosineDistance(bytes, offset);
      case EUCLIDEAN -> euclideanDistance(bytes, offset);
      case DOT_PRODUCT -> dotProduct(bytes, offset);
    };
  }

  /** Maps a score to a number that is lower for a nearer vector. */
  public double rank(double score) {
    return distance == VectorSchema.Distance.DOT_PRODUCT ? -score : score;
  }

  private double cosineDistance(byte[] bytes, int offset) {
    double product = dotProduct(bytes, offset);
    double squares = VectorEntry.squaredNorm(bytes, offset);
    // A zero vector has no direction, and counts as orthogonal to every vector.
    double cosine = product == 0 ? 0 : product / Math.sqrt(squaredNorm * squares);
    return Math.clamp(1 - cosine, 0, 2);
  }

  private double euclideanDistance(byte[] bytes, int offset) {
    double sum = 0;
    int i = 0;
    for (; i < query.length - 3; i += 4) {
      sum +=
          (squaredDifference(bytes, offset, i) + squaredDifference(bytes, offset, i + 1))
              + (squaredDifference(bytes, offset, i + 2) + squaredDifference(bytes, offset, i + 3));
    }
    for (; i < query.length; i++) {
      sum += squaredDifference(bytes, offset, i);
    }
    return Math.sqrt(sum);
  }

  private double dotProduct(byte[] bytes, int offset) {
    double sum = 0;
    int i = 0;
    for (; i < query.length - 3; i += 4) {
      sum +=
          (product(bytes, offset, i) + product(bytes, offset, i + 1))
              + (product(bytes, offset, i + 2) + product(bytes, offset, i + 3));
    }
    for (; i < query.length; i++) {
      sum += product(bytes, offset, i);
    }
    return sum;
  }

  private double squaredDifference(byte[] bytes, int offset, int i) {
    double difference = query[i] - element(bytes, offset, i);
    return difference * difference;
  }

  private double product(byte[] bytes, int offset, int i) {
    return query[i] * element(bytes, offset, i);
  }
}
