/** Shell commands, the web console, metrics and health checks. */
@org.jspecify.annotations.NullMarked
module io.stillpoint.console {
  requires com.fasterxml.jackson.databind;
  requires com.fasterxml.jackson.datatype.jdk8;
  requires com.fasterxml.jackson.datatype.jsr310;
  requires info.picocli;
  requires io.prometheus.metrics.instrumentation.jvm;
  requires io.prometheus.metrics.model;
  requires io.prometheus.writer.text;
  requires io.stillpoint.engine.api;
  requires io.stillpoint.listener;
  requires io.stillpoint.plugins;
  requires io.stillpoint.server;
  requires io.stillpoint.support;
  requires java.management;
  requires org.apache.felix.healthcheck.api;
  requires org.slf4j;
  requires static org.apache.felix.configadmin;
  requires static org.apache.felix.framework;
  requires static org.apache.felix.gogo.runtime;
  requires static org.jspecify;
  requires static org.osgi.service.component;
  requires static org.osgi.service.component.annotations;
  requires static org.osgi.util.promise;
}
