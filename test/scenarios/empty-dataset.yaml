a queue was worked off while the group had one pod:
  about: the other volumes still have the finished jobs. The outsiders are not searched while a pod has keys
  rounds:
    - redis:
        a: replica none 1 keys=0 replid=history-4 aof=-20s aof-used
        b: replica none 1 keys=3 replid=history-5 aof=-60s aof-used
      pods: &volumes { a: volume=data-0, b: volume=data-1 }
      sentinels: &idle { a: idle, b: idle }
      service: &recorded { selects: x, record: x epoch 7 volume=data-0 replid=history-1 since=-600s }
      outsideUnread: true
      plan: &empty ["promote a for recovery after none: votes 0 epoch 8 others b told a b"]

an empty snapshot with a higher offset wins:
  about: its file is older, because the other server has saved its old data again
  rounds:
    - redis: { a: replica none 5000 keys=0 rdb=-60s, b: replica none 4000 keys=3 rdb=-20s }
      pods: *volumes
      sentinels: *idle
      service: *recorded
      plan: *empty

an empty snapshot of the last history wins over an older one of a former history:
  rounds:
    - redis: { a: replica none 5000 keys=0 rdb=-20s, b: replica none 4000 keys=3 replid=former rdb=-60s saved=-60s }
      pods: *volumes
      sentinels: *idle
      service: *recorded
      plan: *empty
    - when: an older boot script does not say who has written that file
      redis: { b: replica none 4000 keys=3 replid=former rdb=-60s }
      plan: [mark service halted HaltedSourcesDiffer]
    - when: the Service names that history
      service: { history: [y epoch 6 replid=former] }
      plan: *empty

an empty snapshot that is not ahead loses:
  about: with equal offsets, the empty server has lost its keys
  rounds:
    - redis: { a: replica none 4000 keys=0 rdb=-20s, b: replica none 4000 keys=3 rdb=-60s }
      pods: *volumes
      sentinels: *idle
      service: *recorded
      plan: &keys ["promote b for recovery after none: votes 0 epoch 8 others a told a b"]

an empty snapshot of a former history loses, however new its file is:
  rounds:
    - redis: { a: replica none 400 keys=0 replid=first rdb=-20s, b: replica none 4000 keys=3 replid=second rdb=-60s }
      pods: *volumes
      sentinels: *idle
      service: *recorded
      plan: *keys

a new append-only file on the last master's volume loses:
  about: the volume was wiped, and the server has restarted once more. An older boot script reports the same
  rounds:
    - redis: { a: replica none 1 keys=0 replid=history-4 aof=-20s, b: replica none 1 keys=3 replid=history-5 aof=-60s }
      pods: *volumes
      sentinels: *idle
      service: *recorded
      plan: *keys

an emptied append-only file loses against later keys:
  rounds:
    - redis: { a: replica none 1 keys=0 replid=history-4 aof=-60s aof-used, b: replica none 1 keys=3 replid=history-5 aof=-20s }
      pods: *volumes
      sentinels: *idle
      service: *recorded
      plan: *keys

an emptied append-only file loses against a server that has replicated since its start:
  about: the time of that server's files says nothing about its keys
  rounds:
    - redis:
        a: replica none 1 keys=0 replid=history-4 aof=-20s aof-used
        b: replica z 4000 keys=3 replid=history-5 aof=-60s down=600s
      pods: *volumes
      sentinels: *idle
      service: *recorded
      plan: *keys

a file that a repair has emptied loses:
  rounds:
    - redis:
        a: replica none 1 keys=0 replid=history-4 aof=-20s aof-used repaired
        b: replica none 1 keys=3 replid=history-5 aof=-600s
      pods: *volumes
      sentinels: *idle
      service: *recorded
      plan: *keys

an empty snapshot without an offset makes the group ask:
  about: a master without replicas saves one, and so does a server that has lost its files
  rounds:
    - redis: { a: replica none 1 keys=0 replid=history-4 rdb=-20s, b: replica none 4000 keys=3 replid=former rdb=-60s }
      pods: *volumes
      sentinels: *idle
      service: *recorded
      plan: [mark service halted HaltedSourcesDiffer]
      because: [promote=a, promote=b]
    - when: the claim turns out to be new, so its file is not the last master's
      claims: { data-0: -30s, data-1: -900s }
      plan: *keys

an emptied replica does not stand in for the last master's volume:
  about: that volume may have later keys, which an empty master would erase
  rounds:
    - redis: { a: replica none 5000 keys=0 rdb=-20s, b: replica none 4000 keys=3 rdb=-60s }
      pods: { a: volume=data-2, b: volume=data-1 }
      sentinels: *idle
      service: *recorded
      plan: []
    - at: 121s
      plan: [mark service halted HaltedDataMissing]
      because: [the newest data of the pods has no keys]
    - when: the volume returns, and was emptied too
      redis: { c: replica none 5000 keys=0 rdb=-20s }
      pods: { c: volume=data-0 }
      sentinels: { c: idle }
      service: { selects: x, record: x epoch 7 volume=data-0 replid=history-1 since=-600s, halted: "HaltedDataMissing: no keys" }
      plan: ["promote c for recovery after none: votes 0 epoch 8 others a b told a b c"]

an emptied server whose pod was deleted by force wins:
  rounds:
    - redis: { a: replica z 5000 keys=0 down=0s, b: replica none 4000 keys=3 rdb=-60s }
      pods: { a: orphan }
      sentinels: { b: idle }
      service: { selects: b, record: b epoch 7 replid=history-1 }
      plan: ["promote a for recovery after none: votes 0 epoch 8 others b told b"]

an emptied volume wins without a master record:
  about: the Service was deleted too
  rounds:
    - redis:
        a: replica none 1 keys=0 replid=history-4 aof=-20s aof-used
        b: replica none 1 keys=3 replid=history-5 aof=-60s aof-used saved=-60s
      pods: *volumes
      claims: { data-0: -900s, data-1: -900s }
      sentinels: *idle
      service: {}
      plan: [claim a]
    - service: { record: a epoch 0 claimed since=0 }
      plan: ["promote a for bootstrap after none: votes 0 epoch 0 others b told a b"]

an emptied plain Redis is not passed over for the keys of an earlier group:
  rounds:
    - redis: { a: replica none 900 keys=3 rdb=-60s }
      sentinels: { a: idle }
      service: {}
      outside: { p: master 0 keys=0 changes=6 no-report replid=p }
      plan: []
      because: [have different data]
    - when: a plain Redis that has never had a key takes its place
      outside: { p: master 0 keys=0 no-report replid=q }
      plan: [claim a]

an archive that lacks the deletions is not restored:
  rounds:
    - settings: { archive: { kind: s3, bucket: backups, path: cache } }
      redis: { a: replica none 5000 keys=0 rdb=-20s, b: replica none 1 keys=0 replid=history-5 }
      pods: *volumes
      sentinels: *idle
      archivers: *idle
      service: *recorded
      plan: [order a play archive]
    - { archivers: { a: plays=ready offset=4000 }, plan: *empty }
    - { when: the archive has later writes, archivers: { a: plays=ready offset=6000 }, plan: [playing archive on a] }
