package io.stillpoint.support.embedded;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.InternalException;
import io.stillpoint.api.error.TableNotFoundException;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableState;
import io.stillpoint.support.embedded.GuardedStore.View;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** A table's catalog record, with the location of each of its spaces. */
record Table(StoredTable stored, Map<Integer, Space> spaces) {
  static Optional<Table> find(View view, TableId id) {
    return view.get(Layout.table(id)).map(Table::decode);
  }

  static Optional<Table> named(View view, String account, String name) {
    return view.get(Layout.name(account, name)).flatMap(view::get).map(Table::decode);
  }

  static Table existing(View view, TableId id) {
    return find(view, id).orElseThrow(() -> new TableNotFoundException("Table not found: " + id));
  }

  Space space(int number) {
    Space space = spaces.get(number);
    if (space == null) {
      throw new InternalException("table " + stored.name() + " has no space " + number);
    }
    return space;
  }

  Bytes encode() {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (DataOutputStream out = new DataOutputStream(bytes)) {
      out.writeUTF(stored.id().toString());
      out.writeUTF(stored.account());
      out.writeUTF(stored.name());
      out.writeLong(stored.revision());
      out.writeInt(spaces.size());
      for (Map.Entry<Integer, Space> space : new TreeMap<>(spaces).entrySet()) {
        out.writeInt(space.getKey());
        out.writeLong(space.getValue().id());
      }
      out.write(stored.document().array());
    } catch (IOException e) {
      throw new InternalException("Cannot encode the record of table " + stored.name(), e);
    }
    return Bytes.wrap(bytes.toByteArray());
  }

  static Table decode(Bytes record) {
    try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(record.array()))) {
      TableId id = TableId.of(in.readUTF());
      String account = in.readUTF();
      String name = in.readUTF();
      long revision = in.readLong();
      Map<Integer, Space> spaces = new HashMap<>();
      for (int left = in.readInt(); left > 0; left--) {
        spaces.put(in.readInt(), new Space(in.readLong()));
      }
      Bytes document = record.slice(record.length() - in.available(), record.length());
      return new Table(
          new StoredTable(id, account, name, revision, TableState.LIVE, spaces.keySet(), document),
          spaces);
    } catch (IOException | IllegalArgumentException e) {
      throw new InternalException("The record of a table is damaged.", e);
    }
  }
}
