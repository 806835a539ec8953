{{- if and .Values.ingress.enabled .Values.host }}
{{- $contentHost := get (default (dict) (get .Values.settings "sessions")) "content-host" }}
{{- $hosts := without (list .Values.host .Values.sessionDomain $contentHost) "none" | compact }}
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: {{ .Release.Name }}
  namespace: {{ quote .Release.Namespace }}
  annotations: {{ toJson .Values.ingress.annotations }}
spec:
  {{- with .Values.ingress.className }}
  ingressClassName: {{ quote . }}
  {{- end }}
  {{- with .Values.ingress.tlsSecret }}
  tls:
    - {secretName: {{ quote . }}, hosts: {{ toJson $hosts }}}
  {{- end }}
  rules:
    {{- range $hosts }}
    - host: {{ quote . }}
      http:
        paths:
          - path: /
            pathType: Prefix
            backend: {service: {name: {{ $.Release.Name }}, port: {number: 8080}}}
    {{- end }}
{{- end }}
