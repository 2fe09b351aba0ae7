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

an image that is too old for its volume:
  rounds:
    - redis: { a: master 1000, b: replica a 1000, c: refused }
      pods:
        a: image=redis:8.8
        c: stateful volume=data-c image=redis:7.4 ended-with=Can't_handle_RDB_format_version_14
      sentinels: { a: a 7, b: a 7, c: a 7 }
      service: { selects: a, record: a epoch 7 }
      plan: []
      says: [StartRefused]
      because: [too old for the data on its volume, rollout undo, delete pod c]
      withholds: [pvc]
    - when: only this pod had got the newer image
      pods: { a: image=redis:7.4 }
      plan: []
      because: [delete pvc/data-c pod/c]
      withholds: [rollout undo]
    - when: no master has the data
      redis: { a: refused, b: refused }
      plan: []
      because: [rollout undo]
      withholds: [pvc]
