pods with different settings for the group are reported when the group is calm:
  about: two Deployments have different annotations; the effective setting would change with every restart
  rounds:
    - redis: { a: master 1000, b: replica a 1000, c: replica a 1000 }
      pods: { b: down-after=3s }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: []
      says: [SettingsDiffer]
      because: [redis-ha.io/down-after, "not those of b"]
      state: ok

during a roll-out they may differ:
  about: the new template has another setting, and some pods are still from the old one
  rounds:
    - redis: { a: master 1000, b: replica a 1000, c: replica a 1000 }
      pods: { c: down-after=3s created=3590s }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: []
      says: []

pods that name the group differently in Sentinel are reported at once:
  about: a second Deployment of the group has another master-name, so its sentinels cannot vote with the others
  rounds:
    - redis: { a: master 1000, b: replica a 1000, c: replica a 1000 }
      pods: { c: master-name=mymaster created=3590s }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: []
      says: [SettingsDiffer]
      because: ["different values for redis-ha.io/master-name"]

settings of a single pod may differ:
  about: such as role and priority
  rounds:
    - redis: { a: master 1000, b: replica a 1000, c: replica a 1000 }
      pods: { a: role=master, b: role=replica priority=0, c: role=replica priority=7 }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: []
      says: []

an invalid annotation is reported, and the default is used:
  about: a user annotated a running pod; the webhook would have refused it
  rounds:
    - redis: { a: master 1000, b: replica a 1000, c: replica a 1000 }
      pods: { b: unreadable }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: []
      says: [InvalidSettings]
      because: ["pod b: redis-ha.io/quorum"]
