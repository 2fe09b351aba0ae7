# Limits who can connect to redis-ha itself. Copy this folder, and write the addresses of your API server into
# network-policy.yaml. Then apply the copy: kubectl apply -k FOLDER
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: redis-ha-system
resources:
  - network-policy.yaml
