a timer does not choose older data:
  about: a plain Redis would wait for its volume too
  rounds:
    - &outage
      redis: { a: "-", b: replica none 1 keys=10 replid=x aof=-300s, c: replica none 1 keys=10 replid=y aof=-290s }
      pods: { a: no-ip volume=data-a, b: volume=data-b, c: volume=data-c }
      sentinels: { a: "-", b: idle, c: idle }
      service: { selects: a, record: a epoch 7 since=-600s }
      claims: { data-a: -900s, data-b: -900s, data-c: -900s }
      plan: []
      because: [redis-ha waits for volume data-a]
    - &halt
      at: 121s
      plan: [mark service halted HaltedDataMissing]
      because: [starts by itself, delete that PVC, redis-ha.io/promote=c]
    - at: 150s
      redis: { a: replica none 1 keys=100 replid=z aof=-20s }
      pods: { a: volume=data-a }
      sentinels: { a: idle }
      plan: ["promote a for recovery after none: votes 0 epoch 8 others b c told a b c"]

the wait ends with the PVC:
  about: a pod that cannot end keeps a deleted PVC in place
  rounds:
    - *outage
    - *halt
    - at: 122s
      claims: { data-a: -900s deleted }
      plan: &other ["promote c for recovery after none: votes 0 epoch 8 others b told b c"]

a PVC that was made again is not waited for longer than others:
  about: it is empty
  rounds:
    - { <<: *outage, claims: { data-a: -5s, data-b: -900s, data-c: -900s }, because: [waits up to 120 s] }
    - { at: 121s, plan: *other }

a recovery-wait of the user ends the wait:
  about: the user has chosen availability
  rounds:
    - { <<: *outage, settings: { hasOwnRecoveryWait: true }, because: [waits up to 120 s] }
    - { at: 121s, plan: *other }

servers that save nothing do not wait for a volume:
  about: it cannot have data
  rounds:
    - <<: *outage
      redis: { a: "-", b: replica a 500 down=300s never-saves, c: replica a 400 down=300s never-saves }
      because: [waits up to 120 s]
    - { at: 121s, plan: ["promote b for recovery after none: votes 0 epoch 8 others c told b c"] }

after an orderly stop another volume is known to have everything:
  about: that volume wins, also against one with a newer file
  rounds:
    - <<: *outage
      redis:
        { a: "-", b: replica none 1 keys=10 replid=x aof=-300s final=history-1:500, c: replica none 1 keys=10 replid=y aof=-290s }
      because: [waits up to 120 s]
    - { at: 121s, plan: ["promote b for recovery after none: votes 0 epoch 8 others c told b c"] }

the note of an earlier stop proves nothing:
  about: another master has taken writes since
  rounds:
    - <<: *outage
      redis:
        { a: "-", b: replica none 1 keys=10 replid=x aof=-300s, c: replica none 1 keys=10 replid=y aof=-290s final=history-0:500 }
    - *halt

a snapshot that lacks the final save proves nothing:
  about: the note is written before that save
  rounds:
    - <<: *outage
      redis: { a: "-", b: replica none 300 rdb=-300s, c: replica none 400 rdb=-290s final=history-1:500 }
    - *halt
