apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - stillpoint.yaml
images:
  - name: stillpoint
    newName: registry.example.com/stillpoint
    newTag: "0.1.0"
