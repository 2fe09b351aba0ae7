# A client of sentinel-stand-in.yaml. It asks the sentinels for the master, and adds 1, 2, 3, … to the set `written`.
# For each acknowledged write it logs "ack NUMBER MASTER". It never sends a number twice, so no retry hides a loss.
apiVersion: v1
kind: Pod
metadata: { name: writer }
spec:
  restartPolicy: Never
  terminationGracePeriodSeconds: 1
  containers:
    - name: writer
      image: docker.io/library/redis:7
      env: [{ name: REDISCLI_AUTH, valueFrom: { secretKeyRef: { name: shop-redis, key: redis-password } } }]
      command:
        - sh
        - -c
        - |
          n=0
          while sleep 0.2; do
            master=$(timeout 2 redis-cli -h shop-redis -p 26379 sentinel get-master-addr-by-name mymaster | grep '\.') || continue
            while n=$((n + 1)); answer=$(timeout 2 redis-cli -h "$master" sadd written $n 2>&1); [ "$answer" = 1 ]; do
              echo "ack $n $master"
              sleep 0.05
            done
            echo "failed $n $master $answer"
          done
