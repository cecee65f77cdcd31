apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: stillpoint
spec:
  replicas: 3
  podManagementPolicy: Parallel
  serviceName: stillpoint-admin
  selector:
    matchLabels: {app: stillpoint}
  template:
    metadata:
      labels: {app: stillpoint}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      # The preStop hook takes 10 s, and the server's shutdown at most 20 s.
      terminationGracePeriodSeconds: 40
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile: {type: RuntimeDefault}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app: stillpoint}
      initContainers:
        # Some provisioners create volumes that everyone can write to, which the server refuses as a data folder.
        - name: create-data-folder
          image: stillpoint
          command: [mkdir, -p, -m, "700", /volume/server]
          volumeMounts:
            - {name: data, mountPath: /volume}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
      containers:
        - name: stillpoint
          image: stillpoint
          args: [--log-format, json]
          env:
            - {name: STILLPOINT_DATABASE, value: "postgres://stillpoint@postgres/tables"}
            - {name: STILLPOINT_DATABASE_PASSWORD, value: "file:/etc/stillpoint/db-password"}
            - {name: STILLPOINT_MASTER_KEY, value: "file:/etc/stillpoint/master-key"}
            - {name: STILLPOINT_ACCESS_KEY_ID_FILE, value: /etc/stillpoint/access-key-id}
            - {name: STILLPOINT_SECRET_ACCESS_KEY_FILE, value: /etc/stillpoint/secret-access-key}
          ports:
            - {name: api, containerPort: 8000}
            - {name: admin, containerPort: 9800}
          startupProbe:
            httpGet: {path: /health/live, port: admin}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 150
          livenessProbe:
            httpGet: {path: /health/live, port: admin}
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /health/ready, port: admin}
            periodSeconds: 5
            timeoutSeconds: 5
          lifecycle:
            # Keeps serving until the Service has stopped sending new connections.
            preStop:
              exec: {command: [sleep, "10"]}
          resources:
            requests: {cpu: "1", memory: 2Gi}
            limits: {memory: 2Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/stillpoint, subPath: server}
            - {name: secrets, mountPath: /etc/stillpoint, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: secrets
          secret: {secretName: stillpoint, defaultMode: 0440}
        - name: tmp
          emptyDir: {}
  # No tables are stored here, but the records with which a server detects a wrong or restored database.
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 1Gi}
---
apiVersion: v1
kind: Service
metadata:
  name: stillpoint
spec:
  selector: {app: stillpoint}
  ports:
    - {name: api, port: 8000, targetPort: api}
---
# Gives each server a name, for scraping its metrics.
apiVersion: v1
kind: Service
metadata:
  name: stillpoint-admin
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: stillpoint}
  ports:
    - {name: admin, port: 9800, targetPort: admin}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: stillpoint
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: stillpoint}
