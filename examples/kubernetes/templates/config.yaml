{{- $tls := include "stillpoint.tlsSettings" . }}
{{- $files := dict
  "io.stillpoint.http.cfg" $tls
  "io.stillpoint.admin.cfg" (print "metricsToken=file:/etc/stillpoint/secrets/metrics-token\n" $tls)
  "io.stillpoint.backup.cfg" (include "stillpoint.backupSettings" .Values.backup) }}
{{- range $name, $lines := .Values.config }}
{{- $_ := set $files $name (print (get $files $name) "\n" $lines) }}
{{- end -}}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "stillpoint.name" . }}
  labels: {{- include "stillpoint.labels" . | nindent 4 }}
data:
  {{- range $name, $lines := $files }}
  {{- with trim $lines }}
  {{ $name }}: | {{- nindent 4 . }}
  {{- end }}
  {{- end }}
