/** The SQLite backend. */
@org.jspecify.annotations.NullMarked
module io.stillpoint.sqlite {
  requires io.stillpoint.api;
  requires io.stillpoint.support;
  requires java.sql;
  requires org.slf4j;
  requires org.xerial.sqlitejdbc;
  requires static org.apache.felix.framework;
  requires static org.jspecify;
  requires static org.osgi.service.component.annotations;
}
