/** The PostgreSQL backend. */
@org.jspecify.annotations.NullMarked
module io.stillpoint.postgres {
  requires com.zaxxer.hikari;
  requires io.stillpoint.api;
  requires io.stillpoint.support;
  requires java.sql;
  requires org.postgresql.jdbc;
  requires org.slf4j;
  requires static org.apache.felix.framework;
  requires static org.checkerframework.checker.qual;
  requires static org.jspecify;
  requires static org.osgi.service.component.annotations;
}
