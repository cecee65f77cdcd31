apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "stillpoint.name" . }}
  labels: {{- include "stillpoint.labels" . | nindent 4 }}
  annotations: {{ toJson .Values.serviceAccount.annotations }}
automountServiceAccountToken: false
