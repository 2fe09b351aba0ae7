# Made by `npm run manifests` from cli/install/namespace-rules.ts.
- op: add
  path: /webhooks/0/namespaceSelector/matchExpressions/-
  value:
    key: pod-security.kubernetes.io/enforce
    operator: In
    values:
      - baseline
      - restricted
- op: add
  path: /webhooks/1/namespaceSelector/matchExpressions/-
  value:
    key: pod-security.kubernetes.io/enforce
    operator: In
    values:
      - baseline
      - restricted
- op: add
  path: /webhooks/2/namespaceSelector/matchExpressions/-
  value:
    key: pod-security.kubernetes.io/enforce
    operator: In
    values:
      - baseline
      - restricted
- op: add
  path: /webhooks/3/namespaceSelector/matchExpressions/-
  value:
    key: pod-security.kubernetes.io/enforce
    operator: In
    values:
      - baseline
      - restricted
