{{- if .Values.networkPolicy.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ .Release.Name }}
  namespace: {{ quote .Release.Namespace }}
spec:
  podSelector:
    matchLabels: {{ include "carrel.labels" (list . "server") }}
  policyTypes: [Ingress]
  ingress:
    - ports: [{port: 8080}]
      {{- with .Values.networkPolicy.portalFrom }}
      from: {{ toJson . }}
      {{- end }}
    - ports: [{port: 7443}, {port: 7444}]
      from:
        - podSelector:
            matchLabels: {{ include "carrel.labels" (list . "server") }}
    - ports: [{port: 8790}]
      from:
        - namespaceSelector:
            matchLabels: {kubernetes.io/metadata.name: {{ include "carrel.sessionNamespace" . | quote }}}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ .Release.Name }}-sessions
  namespace: {{ include "carrel.sessionNamespace" . | quote }}
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/instance: {{ (include "carrel.settings" . | fromYaml).kubernetes.installation | quote }}
      app.kubernetes.io/component: session
  # There is no ingress rule, because nothing needs to connect to a session.
  policyTypes: [Ingress, Egress]
  egress:
    - ports: [{port: 8790}]
      to:
        - namespaceSelector:
            matchLabels: {kubernetes.io/metadata.name: {{ quote .Release.Namespace }}}
          podSelector:
            matchLabels: {{ include "carrel.labels" (list . "server") }}
    # The DNS server may be a pod, a cache on the machine, or a service of the cloud.
    - ports: [{port: 53, protocol: UDP}, {port: 53, protocol: TCP}]
    # A policy sees the port of the pod behind a Service, which is 5353 for OpenShift's DNS.
    - ports: [{port: 5353, protocol: UDP}, {port: 5353, protocol: TCP}]
      to:
        - namespaceSelector:
            matchLabels: {kubernetes.io/metadata.name: openshift-dns}
    {{- if .Values.networkPolicy.sessionInternet }}
    - to:
        # Clouds serve the machine's credentials at a link-local address. The last address is Azure's host agent.
        - ipBlock:
            cidr: 0.0.0.0/0
            except: [10.0.0.0/8, 172.16.0.0/12, 192.168.0.0/16, 100.64.0.0/10, 169.254.0.0/16, 168.63.129.16/32]
    {{- end }}
    {{- with .Values.networkPolicy.sessionEgress }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
{{- end }}
