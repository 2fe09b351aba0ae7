the Service was deleted while the master was down:
  about: the record is gone too; the master that a majority of the sentinels names is recorded, then the failover continues
  rounds:
    - redis: { a: refused, b: replica a 1000 down=1s, c: replica a 990 down=1s }
      sentinels: { a: refused, b: a 7, c: a 7 }
      service: {}
      plan: [record a epoch 7]
      says: [RecordRestored]
      state: masterless
    - at: 100ms
      service: { record: a epoch 7 replid= }
      plan: ["promote b c for failover after a: votes 2 epoch 8 others c told b c"]

the Service was deleted in a total outage:
  about: the sentinels still name the address of a deleted pod; the freshest data is chosen as if the record had never been deleted
  rounds:
    - redis: { b: replica none 4000 rdb=-60s, c: replica none 3000 rdb=-30s }
      pods: { b: volume=data-b, c: volume=data-c }
      sentinels: { b: z 7, c: z 7, d: z 7 }
      service: {}
      plan: [record none at 10.0.0.26 epoch 7]
    - at: 1s
      service: { record: z epoch 7 ip=10.0.0.26 replid= }
      plan: ["promote b for recovery after none: votes 0 epoch 8 others c told b c d"]

a minority of the sentinels is not enough for a record:
  about: one sentinel returned with an old file; a user must choose
  rounds:
    - redis: { b: replica none 4000 keys=40, c: replica none 3000 keys=30 }
      sentinels: { b: z 7, c: idle, d: idle }
      service: {}
      plan: []
      state: masterless
    - at: 16s
      plan: [mark service halted HaltedRecordMissing]
      says: [HaltedRecordMissing]
      because:
        [
          "Choose the master from b (40 keys), c (30 keys) with: kubectl -n shop annotate service cache-master redis-ha.io/promote=POD",
        ]
      state: halted
    - at: 20s
      service: { promote: b, halted: HaltedRecordMissing }
      plan: ["promote b for person after z: votes 0 epoch 8 others c told b c d", mark service not halted]

a Service that was given back gets no record:
  about: the last injected pod is being deleted and no longer answers
  rounds:
    - redis: { a: refused }
      pods: { a: terminating }
      sentinels: { a: a 0 }
      service: {}
      plan: []
