{{- if not .Values.secrets.clusterKey }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ .Release.Name }}-key
  namespace: {{ quote .Release.Namespace }}
  annotations: {helm.sh/resource-policy: keep, argocd.argoproj.io/sync-options: "Prune=false,Delete=false"}
# A tool that renders the chart without access to the cluster generates a new key each time. Applying that key must fail.
immutable: true
data:
  {{- with lookup "v1" "Secret" .Release.Namespace (printf "%s-key" .Release.Name) }}
  {{- toYaml .data | nindent 2 }}
  {{- else }}
  {{- $authority := genCAWithKey (dig "cluster" "name" "carrel" .Values.settings) 7300 (genPrivateKey "ecdsa") }}
  ca.crt: {{ b64enc $authority.Cert }}
  ca.key: {{ b64enc $authority.Key }}
  secret: {{ randBytes 32 | b64enc }}
  {{- end }}
{{- end }}
