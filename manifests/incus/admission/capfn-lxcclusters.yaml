# Generated from the rules in api/admission/ by "npm run generate". Do not edit.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: capfn-lxcclusters
  labels:
    cluster.x-k8s.io/provider: infrastructure-incus
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups:
          - infrastructure.cluster.x-k8s.io
        apiVersions:
          - v1alpha2
        resources:
          - lxcclusters
        operations:
          - CREATE
          - UPDATE
  matchConditions:
    - name: judged-is-new
      expression: oldObject == null || object.?spec != oldObject.?spec
  variables:
    - name: now
      expression: object.?spec.orValue({})
    - name: before
      expression: "oldObject == null ? [] : [oldObject.?spec.orValue({})]"
    - name: specs
      expression: "has(object.metadata.deletionTimestamp) ? [] : [variables.now] + variables.before"
    - name: places
      expression: "[0,1,2,3,4,5,6,7,8,9,10,11,12,13,14,15,16,17,18,19,20,21,22,23,24,25,26,27,28,29,30,31,32,33,34,35,36,37,38,39,40,41,42,43,44,45,46,47,48,49,50,51,52,53,54,55,56,57,58,59,60,61,62,63]"
    - name: endpointHost
      expression: "variables.specs.map(spec, (spec.?controlPlaneEndpoint.?host.orValue('') != '' || !(spec.?loadBalancer.?ovn.hasValue() || spec.?loadBalancer.?kubeVIP.hasValue() || spec.?loadBalancer.?external.hasValue())) ? '' : 'spec.controlPlaneEndpoint.host ' + 'is missing, and with loadBalancer.' + (spec.loadBalancer.map(kind, kind)[0]) + ' nobody finds it out; give the address at which the API server is to be reached')"
    - name: identityKept
      expression: "variables.before.map(old, [variables.now].map(spec, (old.?secretRef.?name.orValue('') == '' || old.?secretRef.?name.orValue('') == spec.?secretRef.?name.orValue('') || !('lxccluster.infrastructure.cluster.x-k8s.io' in oldObject.?metadata.?finalizers.orValue([]))) ? '' : 'spec.secretRef ' + 'leads to the server that has the cluster\\'s instances, and cannot be changed; put the new identity into the same Secret')[0])"
    - name: ovnKept
      expression: "variables.before.map(old, [variables.now].map(spec, (old.?loadBalancer.?ovn.?networkName.orValue('') == '' || !('lxccluster.infrastructure.cluster.x-k8s.io' in oldObject.?metadata.?finalizers.orValue([]) && !oldObject.?status.?conditions.orValue([]).exists(c, c.type == 'LoadBalancerAvailable' && c.status == 'False')) || (old.?loadBalancer.?ovn.?networkName.orValue('') == spec.?loadBalancer.?ovn.?networkName.orValue('') && old.?controlPlaneEndpoint.?host.orValue('') == spec.?controlPlaneEndpoint.?host.orValue(''))) ? '' : 'spec.loadBalancer.ovn ' + 'and controlPlaneEndpoint.host say where the load balancer is, and cannot be changed once it exists; create a new cluster')[0])"
    - name: instanceKept
      expression: "variables.before.map(old, [variables.now].map(spec, (!('lxccluster.infrastructure.cluster.x-k8s.io' in oldObject.?metadata.?finalizers.orValue([]) && !oldObject.?status.?conditions.orValue([]).exists(c, c.type == 'LoadBalancerAvailable' && c.status == 'False')) || !(old.?loadBalancer.?lxc.hasValue() && !spec.?loadBalancer.?lxc.hasValue() || old.?loadBalancer.?oci.hasValue() && !spec.?loadBalancer.?oci.hasValue())) ? '' : 'spec.loadBalancer ' + 'runs in an instance, and cannot change its kind once that exists; keep the kind, or create a new cluster')[0])"
    - name: balancerName
      expression: "variables.specs.map(spec, ([object.metadata.?name.orValue('')].all(value, (size(value) <= 54 && !value.contains('.')) || !(spec.?loadBalancer.?lxc.hasValue() || spec.?loadBalancer.?oci.hasValue()))) ? '' : 'metadata.name \"' + object.metadata.?name.orValue('') + '\" cannot be part of the name of the load balancer\\'s instance; take one of at most 54 characters, without a dot')"
    - name: refused
      expression: |-
        [variables.endpointHost, variables.identityKept, variables.ovnKept, variables.instanceKept, variables.balancerName]
          .filter(found, size(found) > 0 && found[0] != '' && (size(found) == 1 || found[0] != found[1]))
          .map(found, found[0])
    - name: message
      expression: |-
        'validation failed for LXCCluster ' + object.metadata.?namespace.orValue('') + '/' + object.metadata.?name.orValue('') + ': '
          + variables.refused.join('; ').replace('\n', ' ')
  validations:
    - expression: size(variables.refused) == 0
      reason: Invalid
      message: spec breaks rules; their message is too long to be shown
      messageExpression: "size(variables.message) > 3000 ? variables.message.substring(0, 3000) + ' ...' : variables.message"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: capfn-lxcclusters
  labels:
    cluster.x-k8s.io/provider: infrastructure-incus
spec:
  policyName: capfn-lxcclusters
  validationActions:
    - Deny
