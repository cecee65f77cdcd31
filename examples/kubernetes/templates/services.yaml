apiVersion: v1
kind: Service
metadata:
  name: {{ include "stillpoint.name" . }}
  labels: {{- include "stillpoint.labels" . | nindent 4 }}
  annotations: {{ toJson .Values.service.annotations }}
spec:
  type: {{ .Values.service.type }}
  selector: {{- include "stillpoint.selector" . | nindent 4 }}
  ports:
    - {name: api, port: {{ .Values.service.port }}, targetPort: api}
---
# Lists every server for Prometheus, also while it is not ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "stillpoint.name" . }}-admin
  labels: {{- include "stillpoint.labels" . | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "stillpoint.selector" . | nindent 4 }}
  ports:
    - {name: admin, port: {{ .Values.containerPorts.admin }}, targetPort: admin}
