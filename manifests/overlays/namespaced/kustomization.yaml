# Installs redis-ha for one namespace. Copy this folder, replace `team-a`, and write the caBundle (valid 10 years)
# by hand (docs/install.md, "In one namespace, with Roles only"). Only the webhook configuration and admission policies
# are cluster-wide. redis-ha gets no ClusterRole, so it cannot update the caBundle or see that a node is cordoned.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: team-a
resources:
  - ../default
  - role.yaml
  - scale-role.yaml
patches:
  - target: { kind: Namespace }
    patch: |-
      $patch: delete
      apiVersion: v1
      kind: Namespace
      metadata:
        name: redis-ha-system
  - target: { kind: ClusterRole, name: redis-ha }
    patch: |-
      $patch: delete
      apiVersion: rbac.authorization.k8s.io/v1
      kind: ClusterRole
      metadata:
        name: redis-ha
  - target: { kind: ClusterRole, name: redis-ha-groups }
    patch: |-
      $patch: delete
      apiVersion: rbac.authorization.k8s.io/v1
      kind: ClusterRole
      metadata:
        name: redis-ha-groups
  - target: { kind: ClusterRoleBinding, name: redis-ha }
    patch: |-
      $patch: delete
      apiVersion: rbac.authorization.k8s.io/v1
      kind: ClusterRoleBinding
      metadata:
        name: redis-ha
  - target: { kind: ClusterRoleBinding, name: redis-ha-groups }
    patch: |-
      $patch: delete
      apiVersion: rbac.authorization.k8s.io/v1
      kind: ClusterRoleBinding
      metadata:
        name: redis-ha-groups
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
  - target: { kind: ClusterRoleBinding, name: redis-ha-scale }
    patch: |-
      $patch: delete
      apiVersion: rbac.authorization.k8s.io/v1
      kind: ClusterRoleBinding
      metadata:
        name: redis-ha-scale
  - target: { kind: ClusterRole, name: redis-ha-scale }
    patch: |-
      $patch: delete
      apiVersion: rbac.authorization.k8s.io/v1
      kind: ClusterRole
      metadata:
        name: redis-ha-scale
  - target: { kind: ValidatingAdmissionPolicy, name: redis-ha-handlers }
    patch: |-
      $patch: delete
      apiVersion: admissionregistration.k8s.io/v1
      kind: ValidatingAdmissionPolicy
      metadata:
        name: redis-ha-handlers
  - target: { kind: ValidatingAdmissionPolicyBinding, name: redis-ha-handlers }
    patch: |-
      $patch: delete
      apiVersion: admissionregistration.k8s.io/v1
      kind: ValidatingAdmissionPolicyBinding
      metadata:
        name: redis-ha-handlers
  - target: { kind: ValidatingAdmissionPolicy, name: redis-ha-priority-class }
    patch: |-
      $patch: delete
      apiVersion: admissionregistration.k8s.io/v1
      kind: ValidatingAdmissionPolicy
      metadata:
        name: redis-ha-priority-class
  - target: { kind: ValidatingAdmissionPolicyBinding, name: redis-ha-priority-class }
    patch: |-
      $patch: delete
      apiVersion: admissionregistration.k8s.io/v1
      kind: ValidatingAdmissionPolicyBinding
      metadata:
        name: redis-ha-priority-class
  - target: { kind: ClusterRole, name: redis-ha-secrets }
    patch: |-
      $patch: delete
      apiVersion: rbac.authorization.k8s.io/v1
      kind: ClusterRole
      metadata:
        name: redis-ha-secrets
  - target: { kind: ClusterRole, name: redis-ha-claims }
    patch: |-
      $patch: delete
      apiVersion: rbac.authorization.k8s.io/v1
      kind: ClusterRole
      metadata:
        name: redis-ha-claims
  - target: { kind: ValidatingAdmissionPolicy, name: redis-ha-secrets }
    patch: |-
      $patch: delete
      apiVersion: admissionregistration.k8s.io/v1
      kind: ValidatingAdmissionPolicy
      metadata:
        name: redis-ha-secrets
  - target: { kind: ValidatingAdmissionPolicyBinding, name: redis-ha-secrets }
    patch: |-
      $patch: delete
      apiVersion: admissionregistration.k8s.io/v1
      kind: ValidatingAdmissionPolicyBinding
      metadata:
        name: redis-ha-secrets
  # Delete the policies of base/dedicated-policy.yaml, which limit the ServiceAccounts that pods may use. Here redis-ha
  # shares the namespace with the groups, so the policies would have to allow redis-ha's own ServiceAccounts anyway.
  - target: { name: redis-ha-dedicated-.* }
    patch: |-
      $patch: delete
      apiVersion: admissionregistration.k8s.io/v1
      kind: ValidatingAdmissionPolicy
      metadata:
        name: redis-ha-dedicated-pods
  # Delete the policy that keeps malformed names from breaking the cluster-wide list of PodDisruptionBudgets. Here the
  # handlers list only the budgets of their own namespace.
  - target: { name: redis-ha-budget-names }
    patch: |-
      $patch: delete
      apiVersion: admissionregistration.k8s.io/v1
      kind: ValidatingAdmissionPolicy
      metadata:
        name: redis-ha-budget-names
  - target: { name: redis-ha-team|redis-ha-read-lease }
    patch: |-
      $patch: delete
      apiVersion: rbac.authorization.k8s.io/v1
      kind: Role
      metadata:
        name: redis-ha-read-lease
  - target: { kind: PriorityClass }
    patch: |-
      $patch: delete
      apiVersion: scheduling.k8s.io/v1
      kind: PriorityClass
      metadata:
        name: redis-ha
  - target: { kind: Deployment, name: redis-ha }
    patch: |-
      - {op: remove, path: /spec/template/spec/priorityClassName}
      - op: replace
        path: /spec/template/spec/containers/0/args
        value: [serve, --no-handlers, --no-publish-ca]
  - target: { kind: Deployment, name: redis-ha-handlers }
    patch: |-
      - {op: remove, path: /spec/template/spec/priorityClassName}
      - op: replace
        path: /spec/template/spec/containers/0/args
        value: [serve, --no-webhook, --watch-namespace=team-a]
  # Give the webhook configuration the name of the namespace, and limit it to that namespace. The webhook does not block
  # redis-ha's own pods there, because they have no annotation of redis-ha.
  - target: { kind: MutatingWebhookConfiguration, name: redis-ha }
    options:
      allowNameChange: true
    patch: |-
      - {op: replace, path: /metadata/name, value: redis-ha-team-a}
      - op: replace
        path: /webhooks/0/namespaceSelector
        value: {matchLabels: {kubernetes.io/metadata.name: team-a}}
      - op: replace
        path: /webhooks/1/namespaceSelector
        value: {matchLabels: {kubernetes.io/metadata.name: team-a}}
      - op: replace
        path: /webhooks/2/namespaceSelector
        value: {matchLabels: {kubernetes.io/metadata.name: team-a}}
      - op: replace
        path: /webhooks/3/namespaceSelector
        value: {matchLabels: {kubernetes.io/metadata.name: team-a}}
  # This policy protects running groups. Add the namespace to its name, and limit it to that namespace.
  - target: { kind: ValidatingAdmissionPolicy, name: redis-ha }
    options:
      allowNameChange: true
    patch: |-
      - {op: replace, path: /metadata/name, value: redis-ha-team-a}
      - op: replace
        path: /spec/matchConstraints/namespaceSelector
        value: {matchLabels: {kubernetes.io/metadata.name: team-a}}
  - target: { kind: ValidatingAdmissionPolicyBinding, name: redis-ha }
    options:
      allowNameChange: true
    patch: |-
      - {op: replace, path: /metadata/name, value: redis-ha-team-a}
      - {op: replace, path: /spec/policyName, value: redis-ha-team-a}
  # This policy stops an uninstallation while groups remain. Rename it, and limit it to this namespace.
  - target: { kind: ValidatingAdmissionPolicy, name: redis-ha-in-use }
    options:
      allowNameChange: true
    patch: |-
      - {op: replace, path: /metadata/name, value: redis-ha-in-use-team-a}
      - op: add
        path: /spec/matchConstraints/namespaceSelector
        value: {matchLabels: {kubernetes.io/metadata.name: team-a}}
  - target: { kind: ValidatingAdmissionPolicyBinding, name: redis-ha-in-use }
    options:
      allowNameChange: true
    patch: |-
      - {op: replace, path: /metadata/name, value: redis-ha-in-use-team-a}
      - {op: replace, path: /spec/policyName, value: redis-ha-in-use-team-a}
  # These policies restrict the ServiceAccounts of redis-ha. Rename them, and match the accounts in this namespace.
  - target: { kind: ValidatingAdmissionPolicy, name: redis-ha-account }
    options:
      allowNameChange: true
    patch: |-
      - {op: replace, path: /metadata/name, value: redis-ha-account-team-a}
      - op: replace
        path: /spec/matchConditions/0/expression
        value: request.userInfo.username in ['system:serviceaccount:team-a:redis-ha', 'system:serviceaccount:team-a:redis-ha-webhook']
  - target: { kind: ValidatingAdmissionPolicyBinding, name: redis-ha-account }
    options:
      allowNameChange: true
    patch: |-
      - {op: replace, path: /metadata/name, value: redis-ha-account-team-a}
      - {op: replace, path: /spec/policyName, value: redis-ha-account-team-a}
  - target: { kind: ValidatingAdmissionPolicy, name: redis-ha-handlers-objects }
    options:
      allowNameChange: true
    patch: |-
      - {op: replace, path: /metadata/name, value: redis-ha-handlers-objects-team-a}
      - op: replace
        path: /spec/matchConditions/0/expression
        value: request.userInfo.username == 'system:serviceaccount:team-a:redis-ha'
  - target: { kind: ValidatingAdmissionPolicyBinding, name: redis-ha-handlers-objects }
    options:
      allowNameChange: true
    patch: |-
      - {op: replace, path: /metadata/name, value: redis-ha-handlers-objects-team-a}
      - {op: replace, path: /spec/policyName, value: redis-ha-handlers-objects-team-a}
  - target: { kind: ValidatingAdmissionPolicy, name: redis-ha-evictions }
    options:
      allowNameChange: true
    patch: |-
      - {op: replace, path: /metadata/name, value: redis-ha-evictions-team-a}
      - op: replace
        path: /spec/matchConditions/0/expression
        value: request.userInfo.username == 'system:serviceaccount:team-a:redis-ha'
  - target: { kind: ValidatingAdmissionPolicyBinding, name: redis-ha-evictions }
    options:
      allowNameChange: true
    patch: |-
      - {op: replace, path: /metadata/name, value: redis-ha-evictions-team-a}
      - {op: replace, path: /spec/policyName, value: redis-ha-evictions-team-a}
