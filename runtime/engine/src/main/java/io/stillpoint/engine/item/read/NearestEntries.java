package io.stillpoint.engine.item.read;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryHeader;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.engine.item.read.SearchResult.Match;
import io.stillpoint.format.entry.VectorEntry;
import io.stillpoint.format.entry.VectorScorer;
import io.stillpoint.format.table.VectorSchema;
import io.stillpoint.protocol.expression.Projection;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/** Scores the entries of a vector index, and keeps the nearest that match. Not thread-safe. */
final class NearestEntries {
  /** Ties go to the lower key, so that the result does not depend on the backend's scan order. */
  private static final Comparator<Candidate> NEAREST_FIRST =
      Comparator.comparingDouble(Candidate::rank).thenComparing(Candidate::key);

  private record Candidate(double rank, EntryKey key, Match match, long billedBytes) {}

  private final SearchSpec spec;
  private final VectorSchema schema;
  private final Deadline deadline;
  private final VectorScorer scorer;
  private final PriorityQueue<Candidate> nearest = new PriorityQueue<>(NEAREST_FIRST.reversed());
  private long keptBytes;
  private long scanned;
  private long scannedBytes;

  NearestEntries(SearchSpec spec, VectorSchema schema, Deadline deadline) {
    this.deadline = deadline;
    this.spec = spec;
    this.schema = schema;
    scorer = new VectorScorer(schema.distance(), spec.vector());
  }

  void offer(Entry entry) {
    Bytes value = entry.value();
    scanned++;
    scannedBytes += EntryHeader.sizeIn(value);
    double score = scorer.score(value);
    double rank = scorer.rank(score);
    // Scoring is cheaper than parsing, so the filter sees only the entries that are near enough.
    if (nearest.size() == spec.limit() && rank > nearest.element().rank()) {
      return;
    }
    Bytes json = VectorEntry.json(value, schema);
    if (spec.condition() == null || spec.condition().test(json, deadline)) {
      Match match = project(value, json, score);
      long billedBytes = spec.billed() ? SearchCharge.ofResult(json, match.vector()) : 0;
      keep(new Candidate(rank, entry.key(), match, billedBytes));
    }
  }

  private Match project(Bytes value, Bytes json, double score) {
    Projection projection = spec.projection();
    if (projection == null) {
      return new Match(json, Bytes.EMPTY, score);
    }
    List<String> names = projection.attributes().mentioned();
    return new Match(
        projection.apply(json, deadline),
        names.contains(schema.attribute()) ? VectorEntry.vector(value, schema) : Bytes.EMPTY,
        score);
  }

  private void keep(Candidate candidate) {
    nearest.add(candidate);
    keptBytes += candidate.match().length();
    if (nearest.size() > spec.limit()) {
      keptBytes -= nearest.remove().match().length();
    }
  }

  /** Returns the memory that the kept entries use, in bytes. */
  long keptBytes() {
    return keptBytes;
  }

  /** Returns the result for the entries offered so far. */
  SearchResult result() {
    List<Match> matches = nearest.stream().sorted(NEAREST_FIRST).map(Candidate::match).toList();
    long billedBytes =
        SearchCharge.fixedPart(schema) + nearest.stream().mapToLong(Candidate::billedBytes).sum();
    return new SearchResult(matches, schema.attribute(), scanned, scannedBytes, billedBytes);
  }
}
