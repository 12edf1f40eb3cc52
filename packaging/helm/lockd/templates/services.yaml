# Clients connect to a ready server.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "lockd.name" . }}
  labels: {{- include "lockd.labels" (list . "server") | nindent 4 }}
spec:
  selector: {{- include "lockd.labels" (list . "server") | nindent 4 }}
  ports:
    - {name: lockd, port: 7101, targetPort: lockd}
    - {name: http, port: 7180, targetPort: http}
---
# Each server has a DNS name, also before it is ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "lockd.name" . }}-peers
  labels: {{- include "lockd.labels" (list . "peers") | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "lockd.labels" (list . "server") | nindent 4 }}
  ports:
    - {name: lockd, port: 7101, targetPort: lockd}
    - {name: http, port: 7180, targetPort: http}
