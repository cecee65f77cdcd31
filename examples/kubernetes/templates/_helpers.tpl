{{/* A StatefulSet with a name of over 52 characters cannot create pods. */}}
{{- define "stillpoint.name" -}}
{{ contains "stillpoint" .Release.Name | ternary .Release.Name (print .Release.Name "-stillpoint") | trunc 52 | trimSuffix "-" }}
{{- end }}

{{- define "stillpoint.selector" -}}
app.kubernetes.io/name: stillpoint
app.kubernetes.io/instance: {{ quote .Release.Name }}
{{- end }}

{{- define "stillpoint.labels" -}}
{{ include "stillpoint.selector" . }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- end }}

{{- define "stillpoint.scheme" -}}
{{ ternary "https" "http" .Values.tls.enabled }}
{{- end }}

{{/* What the init container and the server's have in common. */}}
{{- define "stillpoint.container" -}}
image: "{{ required "Set image.repository to your build of the image." .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
imagePullPolicy: {{ .Values.image.pullPolicy }}
resources: {{ toJson .Values.resources }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
{{- end }}

{{- define "stillpoint.tlsSettings" -}}
{{- if .Values.tls.enabled -}}
tlsCertificate=/etc/stillpoint/tls/tls.crt
tlsKey=/etc/stillpoint/tls/tls.key
{{- end }}
{{- end }}

{{- define "stillpoint.backupSettings" -}}
{{- if and .s3.url .existingClaim }}
{{- fail "Set only one of backup.s3.url and backup.existingClaim." }}
{{- else if .existingClaim -}}
store=/var/backups/stillpoint
{{- else if .s3.url -}}
store={{ .s3.url }}
store.region={{ .s3.region }}
{{- with .s3.endpoint }}
store.endpoint={{ . }}
{{- end }}
{{- with .s3.accessKeyId }}
store.accessKey={{ . }}
store.secretKey=file:/etc/stillpoint/secrets/backup-secret-key
{{- end }}
{{- end }}
{{- if or .s3.url .existingClaim }}
{{- if .encrypt }}
store.encryptionKey=file:/etc/stillpoint/secrets/backup-key
{{- end }}
{{- if .schedule.every }}
schedule.chart.every={{ .schedule.every }}
schedule.chart.at={{ .schedule.at }}
schedule.chart.keep={{ int .schedule.keep }}
{{- end }}
{{- end }}
{{- end }}
