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

a server that ends right after its start:
  about: its last error is reported until it answers
  rounds:
    - redis: { a: master 1000, b: replica a 1000, c: refused }
      pods: { c: "ended-with=refused:_the_aclfile_has_no_user_default" }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: []
      says: [StartRefused]
      because: ["pod c does not start: refused: the aclfile has no user default"]
    - at: 10s
      redis: { c: replica a 1000 }
      plan: []
      says: []

a replica whose disk is full:
  about: without a report it would be noticed only when the replica should become the master
  rounds:
    - redis: { a: master 1000, b: replica a 1000 cannot-save, c: replica a 1000 }
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: []
      says: [CannotSave]
      because: [b cannot write to the data folder]

an old error is not reported because of one missing answer:
  about: the status of a pod keeps the last error after a successful start
  rounds:
    - redis: { a: master 1000, b: replica a 1000, c: unknown followed=a }
      pods: { c: restarts=1 ended-with=old, d: restarts=1 ended-with=old }
      sentinels: { a: a 7, b: a 7, c: a 7, d: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: []
      says: []
    - when: the sentinel of a pod without Redis has ended again
      sentinels: { d: refused }
      plan: []
      says: [StartRefused]
