# Uses cert-manager 1.12 or newer, which must be installed, for the webhook's certificate and the caBundle:
# kubectl apply -k manifests/overlays/cert-manager
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../default
  - certificates.yaml
patches:
  - target:
      kind: Deployment
      name: redis-ha
    path: mounted-certificate.yaml
  - target:
      kind: MutatingWebhookConfiguration
      name: redis-ha
    patch: |-
      apiVersion: admissionregistration.k8s.io/v1
      kind: MutatingWebhookConfiguration
      metadata:
        name: redis-ha
        annotations:
          cert-manager.io/inject-ca-from: redis-ha-system/redis-ha-webhook
  # The webhook does not manage certificates, so it needs no rights for them.
  - target: { kind: ClusterRoleBinding, name: redis-ha-webhook }
    patch: |-
      $patch: delete
      apiVersion: rbac.authorization.k8s.io/v1
      kind: ClusterRoleBinding
      metadata:
        name: redis-ha-webhook
  - target: { kind: ClusterRole, name: redis-ha-webhook }
    patch: |-
      $patch: delete
      apiVersion: rbac.authorization.k8s.io/v1
      kind: ClusterRole
      metadata:
        name: redis-ha-webhook
  - target: { kind: RoleBinding, name: redis-ha-webhook }
    patch: |-
      $patch: delete
      apiVersion: rbac.authorization.k8s.io/v1
      kind: RoleBinding
      metadata:
        name: redis-ha-webhook
  - target: { kind: Role, name: redis-ha-webhook }
    patch: |-
      $patch: delete
      apiVersion: rbac.authorization.k8s.io/v1
      kind: Role
      metadata:
        name: redis-ha-webhook
