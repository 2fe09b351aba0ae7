# Adds the node agent to an overlay (docs/install.md#the-node-agent).
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - node-agent.yaml
patches:
  # The other levels of Pod Security forbid the agent's privileges.
  - patch: |-
      apiVersion: v1
      kind: Namespace
      metadata:
        name: redis-ha-system
        labels:
          pod-security.kubernetes.io/enforce: privileged
          pod-security.kubernetes.io/warn: privileged
replacements:
  # The agent runs in the image of the handlers.
  - source:
      kind: Deployment
      name: redis-ha-handlers
      fieldPath: spec.template.spec.containers.0.image
    targets:
      - select:
          kind: DaemonSet
          name: redis-ha-node-agent
        fieldPaths: [spec.template.spec.containers.0.image]
