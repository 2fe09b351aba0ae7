# Made by `npm run manifests` from cli/install/namespace-rules.ts.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - policy.yaml
patches:
  - target:
      kind: MutatingWebhookConfiguration
      name: redis-ha
    path: webhooks.yaml
