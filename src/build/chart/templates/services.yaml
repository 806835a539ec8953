apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
  namespace: {{ quote .Release.Namespace }}
  {{- /* After `helm upgrade --reuse-values` from an earlier chart, `service` is missing. */}}
  {{- with (.Values.service).annotations }}
  annotations: {{ toJson . }}
  {{- end }}
spec:
  {{- with (.Values.service).type }}
  type: {{ . }}
  {{- end }}
  selector: {{ include "carrel.labels" (list . "server") }}
  ports:
    - {name: http, port: 8080}
---
# Sessions and other replicas connect to a replica by its own name, even before it is ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-nodes
  namespace: {{ quote .Release.Namespace }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{ include "carrel.labels" (list . "server") }}
  ports:
    - {name: peer, port: 7443}
    - {name: membership, port: 7444}
    - {name: inside, port: 8790}
