package io.stillpoint.server.metadata;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.NewPublication;
import io.stillpoint.api.coordination.PinnedRevision;
import io.stillpoint.api.coordination.Publication;
import io.stillpoint.api.coordination.Publications;
import io.stillpoint.api.coordination.StoreTransfer.Published;
import io.stillpoint.api.storage.Deadline;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Stores publications (COORD-2). One entry, under the ID, holds all sources and parts. A small one
 * under the name describes it. The batch that writes both also checks the sources and the token.
 */
record GenericPublications(MetadataTable table, Membership membership) implements Publications {
  private static final Comparator<PinnedRevision> SOURCE_ORDER =
      Comparator.comparing((PinnedRevision source) -> Bytes.utf8(source.collection()))
          .thenComparing(source -> Bytes.utf8(source.key()));

  @Override
  public PublishResult publish(NewPublication publication, Deadline deadline) {
    publication.requireWithinLimits();
    return membership.change(deadline, transaction -> publish(transaction, publication));
  }

  private static PublishResult publish(Transaction transaction, NewPublication request) {
    Publication existing = find(transaction, request.name()).orElse(null);
    if (existing != null) {
      return existing.digest().equals(request.digest())
          ? new PublishResult.Existing(existing)
          : new PublishResult.Conflict(existing);
    }
    if (request.token().isPresent() && !GenericJobs.isHeld(transaction, request.token().get())) {
      return new PublishResult.Fenced();
    }
    transaction.prefetch(request.sources().stream().map(GenericPublications::rowOf).toList());
    for (PinnedRevision source : request.sources()) {
      long current = GenericRows.revision(transaction, rowOf(source));
      if (current != source.revision()) {
        return new PublishResult.Stale(source, current);
      }
    }
    Publication publication =
        new Publication(
            UUID.randomUUID().toString(),
            request.name(),
            request.digest(),
            transaction.header().epoch(),
            request.parts().size());
    List<PinnedRevision> sources = request.sources().stream().sorted(SOURCE_ORDER).toList();
    insert(transaction, new Published(publication, sources, request.parts()));
    return new PublishResult.Created(publication);
  }

  static void insert(Transaction transaction, Published published) {
    Publication publication = published.publication();
    Encoder out = new Encoder().text(publication.id()).text(publication.name());
    out.bytes(publication.digest()).number(publication.epoch()).number(publication.parts());
    transaction.put(byName(publication.name()), out.finish());
    out.list(
        published.sources(),
        source -> out.text(source.collection()).text(source.key()).number(source.revision()));
    transaction.put(byId(publication.id()), out.list(published.parts(), out::bytes).finish());
  }

  @Override
  public Optional<Publication> find(String name, Deadline deadline) {
    return table.transact(deadline, transaction -> find(transaction, name));
  }

  private static Optional<Publication> find(Transaction transaction, String name) {
    return transaction.get(byName(name)).map(stored -> decodePublication(new Decoder(stored)));
  }

  @Override
  public List<Bytes> parts(String id, Deadline deadline) {
    return read(id, deadline).map(Published::parts).orElse(List.of());
  }

  @Override
  public List<PinnedRevision> sources(String id, Deadline deadline) {
    return read(id, deadline).map(Published::sources).orElse(List.of());
  }

  private Optional<Published> read(String id, Deadline deadline) {
    return table
        .transact(deadline, transaction -> transaction.get(byId(id)))
        .map(GenericPublications::decode);
  }

  @Override
  public boolean delete(String id, Deadline deadline) {
    return membership.change(
        deadline,
        transaction -> {
          Optional<Published> found = transaction.get(byId(id)).map(GenericPublications::decode);
          if (found.isPresent()) {
            transaction.delete(byId(id));
            transaction.delete(byName(found.get().publication().name()));
          }
          return found.isPresent();
        });
  }

  static Published decode(Bytes stored) {
    Decoder in = new Decoder(stored);
    return new Published(
        decodePublication(in),
        in.list(() -> new PinnedRevision(in.text(), in.text(), in.number())),
        in.list(in::bytes));
  }

  private static Publication decodePublication(Decoder in) {
    return new Publication(in.text(), in.text(), in.bytes(), in.number(), (int) in.number());
  }

  private static Key rowOf(PinnedRevision source) {
    return GenericRows.key(source.collection(), source.key());
  }

  private static Key byName(String name) {
    return new Key(Key.Kind.PUBLICATION_NAME, name);
  }

  private static Key byId(String id) {
    return new Key(Key.Kind.PUBLICATION, id);
  }
}
