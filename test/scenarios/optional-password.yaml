an optional password is reported with the last step, until its rollout begins:
  rounds:
    - &optional
      redis: { a: master 9, b: replica a 9, c: replica a 9 }
      sentinels: &sentinels { a: a 7, b: a 7, c: a 7 }
      service: &service { selects: a, record: a epoch 7 }
      pods: { a: optional-password, b: optional-password, c: optional-password }
      template: optional
      plan: []
      says: [PasswordOptional]
      because: [still open to everybody, kubectl -n shop annotate deployment cache redis-ha.io/auth-optional-]
    - { at: 1s, template: required, plan: [], says: [] }

a pod that demands the password names the user only while another pod is open:
  show: [configure-redis]
  rounds:
    - *optional
    - at: 1s
      template: required
      pods: { c: created=60m }
      redis: { c: replica a 9 masteruser=none }
      plan: [configure c masteruser=default]
    - { at: 2s, redis: { c: replica a 9 masteruser=default }, plan: [] }
    - { at: 3s, pods: { a: "", b: "" }, plan: [configure c masteruser=] }

a pod that demands the password beside one without any does not get to sync, unless it was in sync before:
  show: [configure-redis]
  rounds:
    - redis: { a: master 9, b: replica a 9, c: replica a 9 masteruser=none }
      sentinels: *sentinels
      service: *service
      pods: { a: optional-password, b: no-password, c: created=60m }
      plan: []
      says: [SettingsDiffer]
      because: [c demand a password and b have none]
    - { at: 1s, pods: { c: created=60m in-sync }, plan: [configure c masteruser=default], says: [SettingsDiffer] }

refused logins after the last step are reported with the way back:
  rounds:
    - *optional
    - { at: 1s, template: required, pods: { a: "", b: "", c: "" }, plan: [], says: [] }
    - at: 2s
      redis: { a: master 9 noauth=1 }
      plan: []
      says: [LoginsRefused]
      because: [kubectl -n shop annotate deployment cache redis-ha.io/auth-optional=true --overwrite]
    - { at: 30s, plan: [], says: [LoginsRefused] }
    - { at: 60s, when: no further login was refused, plan: [], says: [] }
    - { at: 80000s, when: a nightly job runs, redis: { a: master 9 noauth=2 }, plan: [], says: [LoginsRefused] }
    - { at: 180000s, redis: { a: master 9 noauth=3 }, plan: [], says: [] }

a command before the login is not reported in a group that was not open:
  rounds:
    - redis: { a: master 9 noauth=1, b: replica a 9, c: replica a 9 }
      sentinels: *sentinels
      service: *service
      template: required
      plan: []
    - { at: 1s, redis: { a: master 9 noauth=9 }, plan: [], says: [] }

refusals from before the group was opened again do not count for the next try:
  rounds:
    - *optional
    - { at: 1s, template: required, pods: { a: "", b: "", c: "" }, plan: [] }
    - { at: 1500ms, redis: { a: master 9 noauth=1 }, plan: [], says: [LoginsRefused] }
    - at: 2s
      template: optional
      redis: { a: master 9 }
      pods: { a: optional-password, b: optional-password, c: optional-password }
      plan: []
      says: [PasswordOptional]
    - { at: 3s, template: required, pods: { a: "", b: "", c: "" }, plan: [], says: [] }

the PINGs of a replica that connects are no refused logins, but do not hide a client either:
  rounds:
    - *optional
    - { at: 1s, template: required, pods: { a: "", b: "", c: "" }, redis: { c: replica a 9 down=0s }, plan: [] }
    - { at: 2s, redis: { a: master 9 noauth=2 }, plan: [], says: [] }
    - { at: 3s, redis: { a: master 9 noauth=9 }, plan: [], says: [LoginsRefused] }
