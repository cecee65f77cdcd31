{{- $monitor := .Values.monitoring.serviceMonitor }}
{{- if $monitor.enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ include "stillpoint.name" . }}
  labels: {{- merge (include "stillpoint.labels" . | fromYaml) $monitor.labels | toYaml | nindent 4 }}
spec:
  selector:
    matchLabels: {{- include "stillpoint.selector" . | nindent 6 }}
  endpoints:
    - port: admin
      path: /metrics
      scheme: {{ include "stillpoint.scheme" . }}
      interval: {{ $monitor.interval }}
      # While a database hangs, a scrape takes eight seconds.
      scrapeTimeout: 10s
      authorization:
        credentials: {name: {{ quote .Values.secretName }}, key: metrics-token}
      {{- if .Values.tls.enabled }}
      tlsConfig:
        serverName: {{ $monitor.serverName | default (printf "%s.%s.svc" (include "stillpoint.name" .) .Release.Namespace) | quote }}
        {{- if $monitor.caKey }}
        ca:
          secret: {name: {{ quote .Values.tls.secretName }}, key: {{ quote $monitor.caKey }}}
        {{- end }}
      {{- end }}
      relabelings:
        # The rules tell deployments apart by their job.
        - {action: replace, targetLabel: job, replacement: "stillpoint/{{ .Release.Namespace }}/{{ .Release.Name }}"}
        - {action: replace, targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name]}
{{- end }}
{{- if .Values.monitoring.rules.enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "stillpoint.name" . }}
  labels: {{- merge (include "stillpoint.labels" . | fromYaml) .Values.monitoring.rules.labels | toYaml | nindent 4 }}
spec: {{- .Files.Get "files/alerts.yml" | nindent 2 }}
{{- end }}
{{- if .Values.monitoring.dashboard.enabled }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "stillpoint.name" . }}-dashboard
  labels: {{- merge (include "stillpoint.labels" . | fromYaml) .Values.monitoring.dashboard.labels | toYaml | nindent 4 }}
data:
  stillpoint.json: | {{- .Files.Get "files/dashboard.json" | nindent 4 }}
{{- end }}
