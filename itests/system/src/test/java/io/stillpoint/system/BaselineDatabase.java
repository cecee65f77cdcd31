package io.stillpoint.system;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.Row;
import com.mongodb.client.MongoDatabase;
import io.stillpoint.fixtures.cassandra.CassandraTestServer;
import io.stillpoint.fixtures.mongodb.MongoTestServer;
import io.stillpoint.fixtures.postgres.TestServer;
import io.stillpoint.system.interop.Programs;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.bson.json.JsonMode;
import org.bson.json.JsonWriterSettings;

/**
 * A scratch database for the home instance of a baseline. A dump consists of the database's own
 * statements, so loading it involves no code of the backend under test.
 */
public interface BaselineDatabase extends AutoCloseable {
  static BaselineDatabase create(String backend) {
    return switch (backend) {
      case "sqlite" -> new Sqlite();
      case "postgres" -> new Postgres(TestServer.createDatabase());
      case "mongodb" -> new Mongo(MongoTestServer.createDatabase());
      case "cassandra" -> new Cassandra(CassandraTestServer.newKeyspace());
      default -> throw new IllegalArgumentException(backend);
    };
  }

  /** Returns the variables that make this database a server's home. */
  Map<String, String> environment();

  String dump() throws Exception;

  void load(String dump);

  @Override
  void close();

  /** Has an empty dump, because its file is part of the data folder. */
  record Sqlite() implements BaselineDatabase {
    @Override
    public Map<String, String> environment() {
      return Map.of();
    }

    @Override
    public String dump() {
      return "";
    }

    @Override
    public void load(String dump) {}

    @Override
    public void close() {}
  }

  /** Dumps an SQL script. */
  record Postgres(String name) implements BaselineDatabase {
    private String url() {
      return "postgres://postgres@127.0.0.1:" + TestServer.port() + "/" + name;
    }

    @Override
    public Map<String, String> environment() {
      return Map.of("STILLPOINT_DATABASE", url());
    }

    @Override
    public String dump() throws Exception {
      Path home = Path.of(System.getProperty("user.home"), ".cache/stillpoint/postgresql-17");
      Programs.install(home, "pg_dump", "postgresql=17");
      String script =
          Programs.run(new ProcessBuilder(home + "/bin/pg_dump", "--inserts", "--no-owner", url()));
      // Only psql understands these commands.
      return script.replaceAll("(?m)^\\\\(un)?restrict .*$", "");
    }

    @Override
    public void load(String dump) {
      TestServer.execute(name, dump);
    }

    @Override
    public void close() {
      TestServer.dropDatabase(name);
    }
  }

  /** Dumps one command on each line, in the form of JSON that keeps BSON's types. */
  record Mongo(String name) implements BaselineDatabase {
    @Override
    public Map<String, String> environment() {
      return Map.of(
          "STILLPOINT_DATABASE", MongoTestServer.uri().replaceFirst("(//[^/]+)/?", "$1/" + name));
    }

    @Override
    public String dump() {
      MongoDatabase database = MongoTestServer.database(name);
      List<BsonDocument> commands = new ArrayList<>();
      for (BsonDocument listed : database.listCollections(BsonDocument.class)) {
        BsonString target = listed.getString("name");
        BsonDocument create = new BsonDocument("create", target);
        create.putAll(listed.getDocument("options"));
        commands.add(create);
        var collection = database.getCollection(target.getValue(), BsonDocument.class);
        BsonArray indexes = collection.listIndexes(BsonDocument.class).into(new BsonArray());
        commands.add(new BsonDocument("createIndexes", target).append("indexes", indexes));
        BsonArray documents = collection.find().into(new BsonArray());
        if (!documents.isEmpty()) {
          commands.add(new BsonDocument("insert", target).append("documents", documents));
        }
      }
      var typed = JsonWriterSettings.builder().outputMode(JsonMode.EXTENDED).build();
      return commands.stream().map(each -> each.toJson(typed)).collect(Collectors.joining("\n"));
    }

    @Override
    public void load(String dump) {
      dump.lines().map(BsonDocument::parse).forEach(MongoTestServer.database(name)::runCommand);
    }

    @Override
    public void close() {
      MongoTestServer.dropDatabase(name);
    }
  }

  /**
   * Dumps one statement on each line. A cell keeps its write time, which the backend reads, but not
   * its time to live.
   */
  record Cassandra(String keyspace) implements BaselineDatabase {
    private static final String PLACEHOLDER = "@KEYSPACE@";

    @Override
    public Map<String, String> environment() {
      return Map.of(
          "STILLPOINT_DATABASE",
          "cassandra://%s/%s?localDatacenter=datacenter1&replicationFactor=1"
              .formatted(CassandraTestServer.contactPoint(), keyspace));
    }

    @Override
    public String dump() {
      List<String> statements = new ArrayList<>();
      for (Row element : CassandraTestServer.session().execute("DESCRIBE KEYSPACE " + keyspace)) {
        statements.add(element.getString("create_statement").replaceAll("\\s+", " "));
        if (element.getString("type").equals("table")) {
          statements.addAll(cells(element.getString("name")));
        }
      }
      return String.join("\n", statements).replace(keyspace, PLACEHOLDER);
    }

    private List<String> cells(String table) {
      CqlSession session = CassandraTestServer.session();
      List<String> updates = new ArrayList<>();
      List<String> statics = columns(table, "static");
      for (String column : columns(table, "static|regular")) {
        List<String> key =
            columns(table, statics.contains(column) ? "partition_key" : "partition_key|clustering");
        String select =
            "SELECT MAXWRITETIME(%s), %1$s, %s FROM %s.%s"
                .formatted(column, String.join(", ", key), keyspace, table);
        for (Row row : session.execute(select)) {
          if (!row.isNull(0)) {
            String where =
                key.stream().map(part -> equation(row, part)).collect(Collectors.joining(" AND "));
            updates.add(
                "UPDATE %s.%s USING TIMESTAMP %s SET %s WHERE %s;"
                    .formatted(keyspace, table, row.getLong(0), equation(row, column), where));
          }
        }
      }
      // Each row of a partition has repeated its static cells.
      return updates.stream().distinct().toList();
    }

    private List<String> columns(String table, String kinds) {
      String select =
          "SELECT column_name, kind FROM system_schema.columns WHERE keyspace_name = ? AND table_name = ?";
      return CassandraTestServer.session().execute(select, keyspace, table).all().stream()
          .filter(row -> row.getString(1).matches(kinds))
          .map(row -> row.getString(0))
          .toList();
    }

    private static String equation(Row row, String column) {
      var codec = row.codecRegistry().codecFor(row.getType(column));
      return column + " = " + codec.format(row.getObject(column));
    }

    @Override
    public void load(String dump) {
      dump.replace(PLACEHOLDER, keyspace).lines().forEach(CassandraTestServer.session()::execute);
    }

    @Override
    public void close() {
      CassandraTestServer.releaseKeyspace(keyspace);
    }
  }
}
