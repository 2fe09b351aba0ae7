# redis-ha can read Secrets, write objects and inject pods only in the namespaces that you choose (docs/security.md):
# kubectl apply -k manifests/overlays/chosen-namespaces
# kubectl -n NAMESPACE create rolebinding redis-ha --clusterrole=redis-ha-groups --serviceaccount=redis-ha-system:redis-ha
# kubectl -n NAMESPACE create rolebinding redis-ha-scale --clusterrole=redis-ha-scale --serviceaccount=redis-ha-system:redis-ha-webhook
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../default
components:
  - ../../components/chosen-namespaces
patches:
  - target: { kind: ClusterRoleBinding, name: redis-ha-groups }
    patch: |-
      $patch: delete
      apiVersion: rbac.authorization.k8s.io/v1
      kind: ClusterRoleBinding
      metadata:
        name: redis-ha-groups
  - target: { kind: ClusterRoleBinding, name: redis-ha-scale }
    patch: |-
      $patch: delete
      apiVersion: rbac.authorization.k8s.io/v1
      kind: ClusterRoleBinding
      metadata:
        name: redis-ha-scale
