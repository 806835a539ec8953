{{- $resources := fromYaml "{requests: {cpu: 100m, memory: 64Mi}, limits: {cpu: 1, memory: 256Mi}}" }}
{{- $spec := include "carrel.idlePod" (list . $resources) | fromYaml }}
{{- $uid := $spec.securityContext.runAsUser }}
{{- $_ := merge $spec.securityContext (dict "runAsGroup" $uid "fsGroup" $uid "fsGroupChangePolicy" "OnRootMismatch") }}
{{- $_ := set (first $spec.containers) "volumeMounts" (list (dict "name" "home" "mountPath" "/home")) }}
# The pod through which the script copy-homes reaches a home. The script fills in @CLAIM@ and @MACHINE@.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-copy-homes
  labels: {{ include "carrel.labels" (list . "copy-homes") }}
  namespace: {{ include "carrel.sessionNamespace" . | quote }}
data:
  pod: |
    apiVersion: v1
    kind: Pod
    metadata: {generateName: copy-homes-}
    spec:
      nodeName: "@MACHINE@"
      # If the script is killed, the pod must not keep the volume attached forever.
      activeDeadlineSeconds: 21600
      volumes:
        - {name: home, persistentVolumeClaim: {claimName: "@CLAIM@"}}
      {{- toYaml $spec | nindent 6 }}
