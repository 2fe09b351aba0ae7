# redis-ha can read only the Secrets that you grant by name (docs/security.md):
# kubectl apply -k manifests/overlays/named-secrets
# To add other limits, copy this folder and replace ../default by ../chosen-namespaces or ../pod-security.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../default
patches:
  - target: { kind: ClusterRole, name: redis-ha-secrets }
    patch: |-
      - {op: replace, path: /rules, value: []}
