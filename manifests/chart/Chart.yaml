apiVersion: v2
name: redis-ha
description: Annotate a plain Deployment of Redis or Valkey, and it becomes a highly available group.
type: application
version: 0.9.0
appVersion: 0.9.0
# redis-ha needs native sidecars and the sleep action of preStop hooks.
kubeVersion: ">=1.30.0-0"
keywords: [redis, valkey, sentinel, high-availability]
