# Made by `npm run manifests` from cli/install/namespace-rules.ts.
- op: add
  path: /webhooks/0/matchConditions/-
  value:
    name: is-a-chosen-namespace
    expression: authorizer.serviceAccount('redis-ha-system', 'redis-ha').group('').resource('pods').subresource('status').namespace(request.namespace).check('patch').allowed()
- op: add
  path: /webhooks/1/matchConditions/-
  value:
    name: is-a-chosen-namespace
    expression: authorizer.serviceAccount('redis-ha-system', 'redis-ha').group('').resource('pods').subresource('status').namespace(request.namespace).check('patch').allowed()
- op: add
  path: /webhooks/2/matchConditions/-
  value:
    name: is-a-chosen-namespace
    expression: authorizer.serviceAccount('redis-ha-system', 'redis-ha').group('').resource('pods').subresource('status').namespace(request.namespace).check('patch').allowed()
- op: add
  path: /webhooks/3/matchConditions/-
  value:
    name: is-a-chosen-namespace
    expression: authorizer.serviceAccount('redis-ha-system', 'redis-ha').group('').resource('pods').subresource('status').namespace(request.namespace).check('patch').allowed()
