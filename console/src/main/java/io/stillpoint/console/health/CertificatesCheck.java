package io.stillpoint.console.health;

import static org.apache.felix.hc.api.Result.Status.CRITICAL;
import static org.apache.felix.hc.api.Result.Status.OK;
import static org.apache.felix.hc.api.Result.Status.WARN;

import io.stillpoint.console.output.Formats;
import io.stillpoint.engine.admin.Metric;
import io.stillpoint.engine.admin.MetricSource;
import io.stillpoint.server.net.ListenerStatus;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.apache.felix.hc.api.HealthCheck;
import org.apache.felix.hc.api.Result;
import org.apache.felix.hc.api.ResultLog;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;

/** Reports the TLS certificates of both listeners, and warns before one expires. */
@Component(property = {"hc.name=certificates", "hc.tags=" + HealthMonitor.LOGGED})
public final class CertificatesCheck implements HealthCheck, MetricSource {
  /** Less than the 30 days at which ACME clients renew a 90-day certificate. */
  private static final Duration RENEWAL_PERIOD = Duration.ofDays(14);

  private final BundleContext context;

  @Activate
  public CertificatesCheck(BundleContext context) {
    this.context = context;
  }

  @Override
  public Result execute() {
    ResultLog log = new ResultLog();
    Listeners.running(context)
        .forEach((name, status) -> {
          if (!status.certificates().isEmpty()) {
            log.add(checkChain(name, status.certificates()));
          }
          if (status.tlsProblem().isPresent()) {
            log.add(
                new ResultLog.Entry(
                    WARN,
                    name
                        + ": "
                        + status.tlsProblem().get()
                        + " The previous certificate stays in use, but the next start will fail."));
          }
        });
    return log.iterator().hasNext() ? new Result(log) : new Result(OK, "No listener uses TLS");
  }

  private static ResultLog.Entry checkChain(String listener, List<X509Certificate> chain) {
    Instant now = Instant.now();
    for (X509Certificate certificate : chain) {
      Instant start = certificate.getNotBefore().toInstant();
      if (start.isAfter(now)) {
        return finding(CRITICAL, listener, certificate, "is not valid before", start);
      }
    }
    X509Certificate first = firstToExpire(chain);
    Instant end = first.getNotAfter().toInstant();
    return end.isBefore(now)
        ? finding(CRITICAL, listener, first, "expired at", end)
        : finding(
            end.isBefore(now.plus(RENEWAL_PERIOD)) ? WARN : OK, listener, first, "expires at", end);
  }

  private static X509Certificate firstToExpire(List<X509Certificate> chain) {
    return chain.stream().min(Comparator.comparing(X509Certificate::getNotAfter)).orElseThrow();
  }

  private static ResultLog.Entry finding(
      Result.Status status,
      String listener,
      X509Certificate certificate,
      String event,
      Instant time) {
    return new ResultLog.Entry(
        status,
        "%s: The certificate %s %s %s.%s"
            .formatted(
                listener,
                certificate.getSubjectX500Principal(),
                event,
                Formats.time(time),
                status == OK ? "" : " Replace the file that tlsCertificate names."));
  }

  @Override
  public List<Metric> metrics() {
    List<Metric> metrics = new ArrayList<>();
    Listeners.running(context)
        .forEach((name, status) -> {
          if (!status.certificates().isEmpty()) {
            addTls(metrics, Map.of("listener", name), status);
          }
        });
    return metrics;
  }

  private static void addTls(
      List<Metric> metrics, Map<String, String> labels, ListenerStatus status) {
    Instant now = Instant.now();
    Instant end = firstToExpire(status.certificates()).getNotAfter().toInstant();
    boolean started =
        status.certificates().stream()
            .noneMatch(each -> each.getNotBefore().toInstant().isAfter(now));
    metrics.add(
        new Metric(
            "tls_certificate_remaining_seconds",
            "Time until a certificate of the chain expires; 0 if one is not valid yet",
            labels,
            started ? (double) Duration.between(now, end).toSeconds() : 0));
    metrics.add(
        new Metric(
            "tls_files_usable",
            "Whether the certificate and key files can be loaded",
            labels,
            status.tlsProblem().isEmpty() ? 1 : 0));
  }
}
