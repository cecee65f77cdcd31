package io.stillpoint.transfer.definition;

import io.stillpoint.protocol.model.CreateTable;
import io.stillpoint.protocol.model.TableChange;
import java.util.List;
import java.util.Optional;

/**
 * The validated requests that create one table.
 *
 * @param id its logical ID in a template, or else the name of its file without the endings
 * @param changes what CreateTable cannot turn on
 * @param streamPolicy the resource policy of its stream, whose ARN is not known yet
 */
public record Definition(
    String id,
    Place place,
    CreateTable request,
    List<TableChange> changes,
    Optional<String> streamPolicy) {
  public String name() {
    return request.table().name();
  }
}
