/** The MongoDB backend. */
@org.jspecify.annotations.NullMarked
module io.stillpoint.mongodb {
  requires io.stillpoint.api;
  requires io.stillpoint.support;
  requires org.mongodb.bson;
  requires org.mongodb.driver.core;
  requires org.mongodb.driver.sync.client;
  requires org.slf4j;
  requires static org.apache.felix.framework;
  requires static org.jspecify;
  requires static org.osgi.service.component.annotations;
}
