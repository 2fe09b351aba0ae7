{{- /* Made by `npm run manifests` from manifests/base; values go to the places that scripts/manifests/chart.ts names. */}}
apiVersion: v1
kind: Service
metadata:
  name: redis-ha-webhook
  namespace: {{ .Release.Namespace }}
  labels:
    app.kubernetes.io/name: redis-ha
    app.kubernetes.io/component: webhook
spec:
  selector:
    app.kubernetes.io/name: redis-ha
    app.kubernetes.io/component: server
  ports:
    - name: https
      port: 443
      targetPort: webhook
      protocol: TCP
