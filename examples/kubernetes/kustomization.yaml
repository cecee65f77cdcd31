apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - stillpoint.yaml
images:
  - name: stillpoint
    newName: registry.example.com/stillpoint
    newTag: "0.1.0"
# The ConfigMap's name includes a hash of these files, so a change restarts the servers one at a time.
configMapGenerator:
  - name: stillpoint-etc
    files:
      - etc/stillpoint.cfg
      - etc/io.stillpoint.postgres-main.cfg
