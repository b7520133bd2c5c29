# Generated from events/catalog by "npm run generate". Do not edit.
asyncapi: 3.0.0
info:
  title: capfn
  version: 0.1.0
  description: "Events that wake the functions of capfn. Each is only a hint: the function it wakes checks the real state itself."
  license:
    name: Apache-2.0
defaultContentType: application/json
channels:
  events:
    address: /events
    title: CloudEvents from outside
    description: "CloudEvents 1.0 over HTTP: binary, structured or batched. Accepted with 202."
    messages:
      dev.capfn.cluster.created:
        $ref: "#/components/messages/dev.capfn.cluster.created"
      dev.capfn.cluster.changed:
        $ref: "#/components/messages/dev.capfn.cluster.changed"
      dev.capfn.cluster.deleting:
        $ref: "#/components/messages/dev.capfn.cluster.deleting"
      dev.capfn.cluster.deleted:
        $ref: "#/components/messages/dev.capfn.cluster.deleted"
      dev.capfn.machine.created:
        $ref: "#/components/messages/dev.capfn.machine.created"
      dev.capfn.machine.changed:
        $ref: "#/components/messages/dev.capfn.machine.changed"
      dev.capfn.machine.deleting:
        $ref: "#/components/messages/dev.capfn.machine.deleting"
      dev.capfn.machine.deleted:
        $ref: "#/components/messages/dev.capfn.machine.deleted"
      dev.capfn.vm.created:
        $ref: "#/components/messages/dev.capfn.vm.created"
      dev.capfn.vm.changed:
        $ref: "#/components/messages/dev.capfn.vm.changed"
      dev.capfn.vm.deleting:
        $ref: "#/components/messages/dev.capfn.vm.deleting"
      dev.capfn.vm.deleted:
        $ref: "#/components/messages/dev.capfn.vm.deleted"
      dev.capfn.ippool.changed:
        $ref: "#/components/messages/dev.capfn.ippool.changed"
      dev.capfn.ippool.exhausted:
        $ref: "#/components/messages/dev.capfn.ippool.exhausted"
      dev.capfn.image.changed:
        $ref: "#/components/messages/dev.capfn.image.changed"
      dev.capfn.keypair.changed:
        $ref: "#/components/messages/dev.capfn.keypair.changed"
      dev.capfn.node.registered:
        $ref: "#/components/messages/dev.capfn.node.registered"
      dev.capfn.node.changed:
        $ref: "#/components/messages/dev.capfn.node.changed"
      dev.capfn.node.unhealthy:
        $ref: "#/components/messages/dev.capfn.node.unhealthy"
      dev.capfn.node.deleted:
        $ref: "#/components/messages/dev.capfn.node.deleted"
      dev.capfn.remediation.changed:
        $ref: "#/components/messages/dev.capfn.remediation.changed"
      dev.capfn.secret.changed:
        $ref: "#/components/messages/dev.capfn.secret.changed"
      dev.capfn.connection.changed:
        $ref: "#/components/messages/dev.capfn.connection.changed"
      dev.capfn.certificate.expiring:
        $ref: "#/components/messages/dev.capfn.certificate.expiring"
      dev.capfn.object.changed:
        $ref: "#/components/messages/dev.capfn.object.changed"
      dev.capfn.injection.changed:
        $ref: "#/components/messages/dev.capfn.injection.changed"
      dev.capfn.alert.firing:
        $ref: "#/components/messages/dev.capfn.alert.firing"
      dev.capfn.alert.resolved:
        $ref: "#/components/messages/dev.capfn.alert.resolved"
      dev.capfn.step.due:
        $ref: "#/components/messages/dev.capfn.step.due"
      dev.capfn.step.swept:
        $ref: "#/components/messages/dev.capfn.step.swept"
      dev.capfn.step.ended:
        $ref: "#/components/messages/dev.capfn.step.ended"
      dev.capfn.hub.started:
        $ref: "#/components/messages/dev.capfn.hub.started"
  alerts:
    address: /alerts
    title: Alerts
    description: The webhook of Alertmanager, version 4. Each alert is stored as a RemediationRequest before the answer is 200.
    messages:
      alertmanagerWebhook:
        $ref: "#/components/messages/alertmanagerWebhook"
  steps:
    address: null
    title: Work for functions
    description: What a function is handed. Functions run in the hub's process, so nothing is sent over a network.
    messages:
      dev.capfn.cluster.created.step:
        $ref: "#/components/messages/dev.capfn.cluster.created.step"
      dev.capfn.cluster.changed.step:
        $ref: "#/components/messages/dev.capfn.cluster.changed.step"
      dev.capfn.cluster.deleting.step:
        $ref: "#/components/messages/dev.capfn.cluster.deleting.step"
      dev.capfn.cluster.deleted.step:
        $ref: "#/components/messages/dev.capfn.cluster.deleted.step"
      dev.capfn.machine.created.step:
        $ref: "#/components/messages/dev.capfn.machine.created.step"
      dev.capfn.machine.changed.step:
        $ref: "#/components/messages/dev.capfn.machine.changed.step"
      dev.capfn.machine.deleting.step:
        $ref: "#/components/messages/dev.capfn.machine.deleting.step"
      dev.capfn.machine.deleted.step:
        $ref: "#/components/messages/dev.capfn.machine.deleted.step"
      dev.capfn.vm.created.step:
        $ref: "#/components/messages/dev.capfn.vm.created.step"
      dev.capfn.vm.changed.step:
        $ref: "#/components/messages/dev.capfn.vm.changed.step"
      dev.capfn.vm.deleting.step:
        $ref: "#/components/messages/dev.capfn.vm.deleting.step"
      dev.capfn.vm.deleted.step:
        $ref: "#/components/messages/dev.capfn.vm.deleted.step"
      dev.capfn.ippool.changed.step:
        $ref: "#/components/messages/dev.capfn.ippool.changed.step"
      dev.capfn.image.changed.step:
        $ref: "#/components/messages/dev.capfn.image.changed.step"
      dev.capfn.keypair.changed.step:
        $ref: "#/components/messages/dev.capfn.keypair.changed.step"
      dev.capfn.node.registered.step:
        $ref: "#/components/messages/dev.capfn.node.registered.step"
      dev.capfn.node.changed.step:
        $ref: "#/components/messages/dev.capfn.node.changed.step"
      dev.capfn.node.unhealthy.step:
        $ref: "#/components/messages/dev.capfn.node.unhealthy.step"
      dev.capfn.node.deleted.step:
        $ref: "#/components/messages/dev.capfn.node.deleted.step"
      dev.capfn.remediation.changed.step:
        $ref: "#/components/messages/dev.capfn.remediation.changed.step"
      dev.capfn.secret.changed.step:
        $ref: "#/components/messages/dev.capfn.secret.changed.step"
      dev.capfn.connection.changed.step:
        $ref: "#/components/messages/dev.capfn.connection.changed.step"
      dev.capfn.object.changed.step:
        $ref: "#/components/messages/dev.capfn.object.changed.step"
      dev.capfn.injection.changed.step:
        $ref: "#/components/messages/dev.capfn.injection.changed.step"
      dev.capfn.alert.firing.step:
        $ref: "#/components/messages/dev.capfn.alert.firing.step"
      dev.capfn.alert.resolved.step:
        $ref: "#/components/messages/dev.capfn.alert.resolved.step"
      dev.capfn.step.due.step:
        $ref: "#/components/messages/dev.capfn.step.due.step"
      dev.capfn.step.swept.step:
        $ref: "#/components/messages/dev.capfn.step.swept.step"
      dev.capfn.hub.started.step:
        $ref: "#/components/messages/dev.capfn.hub.started.step"
operations:
  receiveEvent:
    action: receive
    channel:
      $ref: "#/channels/events"
    summary: "Take a hint: the hub asks the predicates that look at its subject."
    security:
      - $ref: "#/components/securitySchemes/bearer"
      - $ref: "#/components/securitySchemes/clientCertificate"
    bindings:
      http:
        method: POST
        bindingVersion: 0.3.0
  receiveAlerts:
    action: receive
    channel:
      $ref: "#/channels/alerts"
    summary: Store alerts that ask for remediation, or say that they have ended.
    security:
      - $ref: "#/components/securitySchemes/bearer"
      - $ref: "#/components/securitySchemes/clientCertificate"
    bindings:
      http:
        method: POST
        bindingVersion: 0.3.0
  handOutStep:
    action: send
    channel:
      $ref: "#/channels/steps"
    summary: Run one step of one function.
components:
  messages:
    dev.capfn.cluster.created:
      name: dev.capfn.cluster.created
      title: A Cluster or its infrastructure appeared
      description: "Fires when: the watch shows it for the first time, or with another uid than before. Source: /clusters/{cluster}/apis/{group}/{version}/{plural}. Subject: namespaces/{namespace}/{plural}/{name}."
      contentType: application/json
      headers:
        type: object
        required:
          - ce-specversion
          - ce-type
          - ce-id
          - ce-source
          - ce-subject
        properties:
          ce-specversion:
            type: string
            const: "1.0"
          ce-type:
            type: string
            const: dev.capfn.cluster.created
          ce-time:
            type: string
            format: date-time
          ce-id:
            type: string
            minLength: 1
          ce-source:
            type: string
            minLength: 1
          ce-subject:
            type: string
            minLength: 1
      payload:
        type: object
        properties:
          apiVersion:
            type: string
            description: Group and version of the object.
          kind:
            type: string
            description: Kind of the object.
          namespace:
            type: string
            description: Namespace of the object.
          name:
            type: string
            description: Name of the object.
          uid:
            type: string
            description: uid of the object.
          resourceVersion:
            type: string
            description: Version of the object that was seen.
        additionalProperties: {}
        description: What is known of the object. Nothing of it is believed.
    dev.capfn.cluster.changed:
      name: dev.capfn.cluster.changed
      title: A Cluster or its infrastructure changed
      description: "Fires when: a watch shows a change of a field that some function reads. Source: /clusters/{cluster}/apis/{group}/{version}/{plural}. Subject: namespaces/{namespace}/{plural}/{name}."
      contentType: application/json
      headers:
        type: object
        required:
          - ce-specversion
          - ce-type
          - ce-id
          - ce-source
          - ce-subject
        properties:
          ce-specversion:
            type: string
            const: "1.0"
          ce-type:
            type: string
            const: dev.capfn.cluster.changed
          ce-time:
            type: string
            format: date-time
          ce-id:
            type: string
            minLength: 1
          ce-source:
            type: string
            minLength: 1
          ce-subject:
            type: string
            minLength: 1
      payload:
        type: object
        properties:
          apiVersion:
            type: string
            description: Group and version of the object.
          kind:
            type: string
            description: Kind of the object.
          namespace:
            type: string
            description: Namespace of the object.
          name:
            type: string
            description: Name of the object.
          uid:
            type: string
            description: uid of the object.
          resourceVersion:
            type: string
            description: Version of the object that was seen.
        additionalProperties: {}
        description: What is known of the object. Nothing of it is believed.
    dev.capfn.cluster.deleting:
      name: dev.capfn.cluster.deleting
      title: Deletion of a Cluster or its infrastructure was asked for
      description: "Fires when: its deletionTimestamp has been set. Source: /clusters/{cluster}/apis/{group}/{version}/{plural}. Subject: namespaces/{namespace}/{plural}/{name}."
      contentType: application/json
      headers:
        type: object
        required:
          - ce-specversion
          - ce-type
          - ce-id
          - ce-source
          - ce-subject
        properties:
          ce-specversion:
            type: string
            const: "1.0"
          ce-type:
            type: string
            const: dev.capfn.cluster.deleting
          ce-time:
            type: string
            format: date-time
          ce-id:
            type: string
            minLength: 1
          ce-source:
            type: string
            minLength: 1
          ce-subject:
            type: string
            minLength: 1
      payload:
        type: object
        properties:
          apiVersion:
            type: string
            description: Group and version of the object.
          kind:
            type: string
            description: Kind of the object.
          namespace:
            type: string
            description: Namespace of the object.
          name:
            type: string
            description: Name of the object.
          uid:
            type: string
            description: uid of the object.
          resourceVersion:
            type: string
            description: Version of the object that was seen.
        additionalProperties: {}
        description: What is known of the object. Nothing of it is believed.
    dev.capfn.cluster.deleted:
      name: dev.capfn.cluster.deleted
      title: A Cluster or its infrastructure is gone
      description: "Fires when: the watch, or the difference of two lists, shows that it is gone. Source: /clusters/{cluster}/apis/{group}/{version}/{plural}. Subject: namespaces/{namespace}/{plural}/{name}."
      contentType: application/json
      headers:
        type: object
        required:
          - ce-specversion
          - ce-type
          - ce-id
          - ce-source
          - ce-subject
        properties:
          ce-specversion:
            type: string
            const: "1.0"
          ce-type:
            type: string
            const: dev.capfn.cluster.deleted
          ce-time:
            type: string
            format: date-time
          ce-id:
            type: string
            minLength: 1
          ce-source:
            type: string
            minLength: 1
          ce-subject:
            type: string
            minLength: 1
      payload:
        type: object
        properties:
          apiVersion:
            type: string
            description: Group and version of the object.
          kind:
            type: string
            description: Kind of the object.
          namespace:
            type: string
            description: Namespace of the object.
          name:
            type: string
            description: Name of the object.
          uid:
            type: string
            description: uid of the object.
          resourceVersion:
            type: string
            description: Version of the object that was seen.
        additionalProperties: {}
        description: What is known of the object. Nothing of it is believed.
    dev.capfn.machine.created:
      name: dev.capfn.machine.created
      title: A Machine or its infrastructure appeared
      description: "Fires when: the watch shows it for the first time, or with another uid than before. Source: /clusters/{cluster}/apis/{group}/{version}/{plural}. Subject: namespaces/{namespace}/{plural}/{name}."
      contentType: application/json
      headers:
        type: object
        required:
          - ce-specversion
          - ce-type
          - ce-id
          - ce-source
          - ce-subject
        properties:
          ce-specversion:
            type: string
            const: "1.0"
          ce-type:
            type: string
            const: dev.capfn.machine.created
          ce-time:
            type: string
            format: date-time
          ce-id:
            type: string
            minLength: 1
          ce-source:
            type: string
            minLength: 1
          ce-subject:
            type: string
            minLength: 1
      payload:
        type: object
        properties:
          apiVersion:
            type: string
            description: Group and version of the object.
          kind:
            type: string
            description: Kind of the object.
          namespace:
            type: string
            description: Namespace of the object.
          name:
            type: string
            description: Name of the object.
          uid:
            type: string
            description: uid of the object.
          resourceVersion:
            type: string
            description: Version of the object that was seen.
        additionalProperties: {}
        description: What is known of the object. Nothing of it is believed.
    dev.capfn.machine.changed:
      name: dev.capfn.machine.changed
      title: A Machine or its infrastructure changed
      description: "Fires when: a watch shows a change of a field that some function reads. Source: /clusters/{cluster}/apis/{group}/{version}/{plural}. Subject: namespaces/{namespace}/{plural}/{name}."
      contentType: application/json
      headers:
        type: object
        required:
          - ce-specversion
          - ce-type
          - ce-id
          - ce-source
          - ce-subject
        properties:
          ce-specversion:
            type: string
            const: "1.0"
          ce-type:
            type: string
            const: dev.capfn.machine.changed
          ce-time:
            type: string
            format: date-time
          ce-id:
            type: string
            minLength: 1
          ce-source:
            type: string
            minLength: 1
          ce-subject:
            type: string
            minLength: 1
      payload:
        type: object
        properties:
          apiVersion:
            type: string
            description: Group and version of the object.
          kind:
            type: string
            description: Kind of the object.
          namespace:
            type: string
            description: Namespace of the object.
          name:
            type: string
            description: Name of the object.
          uid:
            type: string
            description: uid of the object.
          resourceVersion:
            type: string
            description: Version of the object that was seen.
        additionalProperties: {}
        description: What is known of the object. Nothing of it is believed.
    dev.capfn.machine.deleting:
      name: dev.capfn.machine.deleting
      title: Deletion of a Machine or its infrastructure was asked for
      description: "Fires when: its deletionTimestamp has been set. Source: /clusters/{cluster}/apis/{group}/{version}/{plural}. Subject: namespaces/{namespace}/{plural}/{name}."
      contentType: application/json
      headers:
        type: object
        required:
          - ce-specversion
          - ce-type
          - ce-id
          - ce-source
          - ce-subject
        properties:
          ce-specversion:
            type: string
            const: "1.0"
          ce-type:
            type: string
            const: dev.capfn.machine.deleting
          ce-time:
            type: string
            format: date-time
          ce-id:
            type: string
            minLength: 1
          ce-source:
            type: string
            minLength: 1
          ce-subject:
            type: string
            minLength: 1
      payload:
        type: object
        properties:
          apiVersion:
            type: string
            description: Group and version of the object.
          kind:
            type: string
            description: Kind of the object.
          namespace:
            type: string
            description: Namespace of the object.
          name:
            type: string
            description: Name of the object.
          uid:
            type: string
            description: uid of the object.
          resourceVersion:
            type: string
            description: Version of the object that was seen.
        additionalProperties: {}
        description: What is known of the object. Nothing of it is believed.
    dev.capfn.machine.deleted:
      name: dev.capfn.machine.deleted
      title: A Machine or its infrastructure is gone
      description: "Fires when: the watch, or the difference of two lists, shows that it is gone. Source: /clusters/{cluster}/apis/{group}/{version}/{plural}. Subject: namespaces/{namespace}/{plural}/{name}."
      contentType: application/json
      headers:
        type: object
        required:
          - ce-specversion
          - ce-type
          - ce-id
          - ce-source
          - ce-subject
        properties:
          ce-specversion:
            type: string
            const: "1.0"
          ce-type:
            type: string
            const: dev.capfn.machine.deleted
          ce-time:
            type: string
            format: date-time
          ce-id:
            type: string
            minLength: 1
          ce-source:
            type: string
            minLength: 1
          ce-subject:
            type: string
            minLength: 1
      payload:
        type: object
        properties:
          apiVersion:
            type: string
            description: Group and version of the object.
          kind:
            type: string
            description: Kind of the object.
          namespace:
            type: string
            description: Namespace of the object.
          name:
            type: string
            description: Name of the object.
          uid:
            type: string
            description: uid of the object.
          resourceVersion:
            type: string
            description: Version of the object that was seen.
        additionalProperties: {}
        description: What is known of the object. Nothing of it is believed.
    dev.capfn.vm.created:
      name: dev.capfn.vm.created
      title: A VM or container appeared on Harvester, LXD or Incus
      description: "Fires when: the watch shows it for the first time, or with another uid than before. Source: /clusters/{cluster}/harvester/{namespace}/{secret}/apis/{group}/{version}/{plural}. Subject: namespaces/{namespace}/{plural}/{name}."
      contentType: application/json
      headers:
        type: object
        required:
          - ce-specversion
          - ce-type
          - ce-id
          - ce-source
          - ce-subject
        properties:
          ce-specversion:
            type: string
            const: "1.0"
          ce-type:
            type: string
            const: dev.capfn.vm.created
          ce-time:
            type: string
            format: date-time
          ce-id:
            type: string
            minLength: 1
          ce-source:
            type: string
            minLength: 1
          ce-subject:
            type: string
            minLength: 1
      payload:
        type: object
        properties:
          apiVersion:
            type: string
            description: Group and version of the object.
          kind:
            type: string
            description: Kind of the object.
          namespace:
            type: string
            description: Namespace of the object.
          name:
            type: string
            description: Name of the object.
          uid:
            type: string
            description: uid of the object.
          resourceVersion:
            type: string
            description: Version of the object that was seen.
        additionalProperties: {}
        description: What is known of the object. Nothing of it is believed.
    dev.capfn.vm.changed:
      name: dev.capfn.vm.changed
      title: A VM or container changed on Harvester, LXD or Incus
      description: "Fires when: a watch shows a change of a field that some function reads. Source: /clusters/{cluster}/harvester/{namespace}/{secret}/apis/{group}/{version}/{plural}. Subject: namespaces/{namespace}/{plural}/{name}."
      contentType: application/json
      headers:
        type: object
        required:
          - ce-specversion
          - ce-type
          - ce-id
          - ce-source
          - ce-subject
        properties:
          ce-specversion:
            type: string
            const: "1.0"
          ce-type:
            type: string
            const: dev.capfn.vm.changed
          ce-time:
            type: string
            format: date-time
          ce-id:
            type: string
            minLength: 1
          ce-source:
            type: string
            minLength: 1
          ce-subject:
            type: string
            minLength: 1
      payload:
        type: object
        properties:
          apiVersion:
            type: string
            description: Group and version of the object.
          kind:
            type: string
            description: Kind of the object.
          namespace:
            type: string
            description: Namespace of the object.
          name:
            type: string
            description: Name of the object.
          uid:
            type: string
            description: uid of the object.
          resourceVersion:
            type: string
            description: Version of the object that was seen.
        additionalProperties: {}
        description: What is known of the object. Nothing of it is believed.
    dev.capfn.vm.deleting:
      name: dev.capfn.vm.deleting
      title: Deletion of a VM was asked for on Harvester
      description: "Fires when: its deletionTimestamp has been set. Source: /clusters/{cluster}/harvester/{namespace}/{secret}/apis/{group}/{version}/{plural}. Subject: namespaces/{namespace}/{plural}/{name}."
      contentType: application/json
      headers:
        type: object
        required:
          - ce-specversion
          - ce-type
          - ce-id
          - ce-source
          - ce-subject
        properties:
          ce-specversion:
            type: string
            const: "1.0"
          ce-type:
            type: string
            const: dev.capfn.vm.deleting
          ce-time:
            type: string
            format: date-time
          ce-id:
            type: string
            minLength: 1
          ce-source:
            type: string
            minLength: 1
          ce-subject:
            type: string
            minLength: 1
      payload:
        type: object
        properties:
          apiVersion:
            type: string
            description: Group and version of the object.
          kind:
            type: string
            description: Kind of the object.
          namespace:
            type: string
            description: Namespace of the object.
          name:
            type: string
            description: Name of the object.
          uid:
            type: string
            description: uid of the object.
          resourceVersion:
            type: string
            description: Version of the object that was seen.
        additionalProperties: {}
        description: What is known of the object. Nothing of it is believed.
    dev.capfn.vm.deleted:
      name: dev.capfn.vm.deleted
      title: A VM or container is gone from Harvester, LXD or Incus
      description: "Fires when: the watch, or the difference of two lists, shows that it is gone. Source: /clusters/{cluster}/harvester/{namespace}/{secret}/apis/{group}/{version}/{plural}. Subject: namespaces/{namespace}/{plural}/{name}."
      contentType: application/json
      headers:
        type: object
        required:
          - ce-specversion
          - ce-type
          - ce-id
          - ce-source
          - ce-subject
        properties:
          ce-specversion:
            type: string
            const: "1.0"
          ce-type:
            type: string
            const: dev.capfn.vm.deleted
          ce-time:
            type: string
            format: date-time
          ce-id:
            type: string
            minLength: 1
          ce-source:
            type: string
            minLength: 1
          ce-subject:
            type: string
            minLength: 1
      payload:
        type: object
        properties:
          apiVersion:
            type: string
            description: Group and version of the object.
          kind:
            type: string
            description: Kind of the object.
          namespace:
            type: string
            description: Namespace of the object.
          name:
            type: string
            description: Name of the object.
          uid:
            type: string
            description: uid of the object.
          resourceVersion:
            type: string
            description: Version of the object that was seen.
        additionalProperties: {}
        description: What is known of the object. Nothing of it is believed.
    dev.capfn.ippool.changed:
      name: dev.capfn.ippool.changed
      title: An IPPool on Harvester appeared, changed or is gone
      description: "Fires when: a watch shows that it appeared, changed in a field that some function reads, or is gone. Source: /clusters/{cluster}/harvester/{namespace}/{secret}/apis/{group}/{version}/{plural}. Subject: {plural}/{name}."
      contentType: application/json
      headers:
        type: object
        required:
          - ce-specversion
          - ce-type
          - ce-id
          - ce-source
          - ce-subject
        properties:
          ce-specversion:
            type: string
            const: "1.0"
          ce-type:
            type: string
            const: dev.capfn.ippool.changed
          ce-time:
            type: string
            format: date-time
          ce-id:
            type: string
            minLength: 1
          ce-source:
            type: string
            minLength: 1
          ce-subject:
            type: string
            minLength: 1
      payload:
        type: object
        properties:
          apiVersion:
            type: string
            description: Group and version of the object.
          kind:
            type: string
            description: Kind of the object.
          namespace:
            type: string
            description: Namespace of the object.
          name:
            type: string
            description: Name of the object.
          uid:
            type: string
            description: uid of the object.
          resourceVersion:
            type: string
            description: Version of the object that was seen.
        additionalProperties: {}
        description: What is known of the object. Nothing of it is believed.
    dev.capfn.ippool.exhausted:
      name: dev.capfn.ippool.exhausted
      title: An IPPool on Harvester has no free address, or hardly any
      description: "Fires when: `pool-reclaim` finds that a pool of the cluster has no free address left, or hardly any. Source: /clusters/{cluster}/functions/{function}. Subject: namespaces/{namespace}/harvesterclusters/{name}."
      contentType: application/json
      headers:
        type: object
        required:
          - ce-specversion
          - ce-type
          - ce-id
          - ce-source
          - ce-subject
        properties:
          ce-specversion:
            type: string
            const: "1.0"
          ce-type:
            type: string
            const: dev.capfn.ippool.exhausted
          ce-time:
            type: string
            format: date-time
          ce-id:
            type: string
            minLength: 1
          ce-source:
            type: string
            minLength: 1
          ce-subject:
            type: string
            minLength: 1
      payload:
        type: object
        properties:
          cluster:
            type: string
            description: "`<namespace>/<name>` of the HarvesterCluster."
          reason:
            type: string
            description: Reason of the condition that says so.
          message:
            type: string
            description: Message of the condition.
        additionalProperties: {}
        description: What was found.
    dev.capfn.image.changed:
      name: dev.capfn.image.changed
      title: A VirtualMachineImage on Harvester appeared, changed or is gone
      description: "Fires when: a watch shows that it appeared, changed in a field that some function reads, or is gone. Source: /clusters/{cluster}/harvester/{namespace}/{secret}/apis/{group}/{version}/{plural}. Subject: namespaces/{namespace}/{plural}/{name}."
      contentType: application/json
      headers:
        type: object
        required:
          - ce-specversion
          - ce-type
          - ce-id
          - ce-source
          - ce-subject
        properties:
          ce-specversion:
            type: string
            const: "1.0"
          ce-type:
            type: string
            const: dev.capfn.image.changed
          ce-time:
            type: string
            format: date-time
          ce-id:
            type: string
            minLength: 1
          ce-source:
            type: string
            minLength: 1
          ce-subject:
            type: string
            minLength: 1
      payload:
        type: object
        properties:
          apiVersion:
            type: string
            description: Group and version of the object.
          kind:
            type: string
            description: Kind of the object.
          namespace:
            type: string
            description: Namespace of the object.
          name:
            type: string
            description: Name of the object.
          uid:
            type: string
            description: uid of the object.
          resourceVersion:
            type: string
            description: Version of the object that was seen.
        additionalProperties: {}
        description: What is known of the object. Nothing of it is believed.
    dev.capfn.keypair.changed:
      name: dev.capfn.keypair.changed
      title: A KeyPair on Harvester appeared, changed or is gone
      description: "Fires when: a watch shows that it appeared, changed in a field that some function reads, or is gone. Source: /clusters/{cluster}/harvester/{namespace}/{secret}/apis/{group}/{version}/{plural}. Subject: namespaces/{namespace}/{plural}/{name}."
      contentType: application/json
      headers:
        type: object
        required:
          - ce-specversion
          - ce-type
          - ce-id
          - ce-source
          - ce-subject
        properties:
          ce-specversion:
            type: string
            const: "1.0"
          ce-type:
            type: string
            const: dev.capfn.keypair.changed
          ce-time:
            type: string
            format: date-time
          ce-id:
            type: string
            minLength: 1
          ce-source:
            type: string
            minLength: 1
          ce-subject:
            type: string
            minLength: 1
      payload:
        type: object
        properties:
          apiVersion:
            type: string
            description: Group and version of the object.
          kind:
            type: string
            description: Kind of the object.
          namespace:
            type: string
            description: Namespace of the object.
          name:
            type: string
            description: Name of the object.
          uid:
            type: string
            description: uid of the object.
          resourceVersion:
            type: string
            description: Version of the object that was seen.
        additionalProperties: {}
        description: What is known of the object. Nothing of it is believed.
    dev.capfn.node.registered:
      name: dev.capfn.node.registered
      title: A Node appeared in a workload cluster
      description: "Fires when: the watch shows it for the first time, or with another uid than before. Source: /clusters/{cluster}/workload/{namespace}/{name}/api/v1/nodes. Subject: {plural}/{name}."
      contentType: application/json
      headers:
        type: object
        required:
          - ce-specversion
          - ce-type
          - ce-id
          - ce-source
          - ce-subject
        properties:
          ce-specversion:
            type: string
            const: "1.0"
          ce-type:
            type: string
            const: dev.capfn.node.registered
          ce-time:
            type: string
            format: date-time
          ce-id:
            type: string
            minLength: 1
          ce-source:
            type: string
            minLength: 1
          ce-subject:
            type: string
            minLength: 1
      payload:
        type: object
        properties:
          apiVersion:
            type: string
            description: Group and version of the object.
          kind:
            type: string
            description: Kind of the object.
          namespace:
            type: string
            description: Namespace of the object.
          name:
            type: string
            description: Name of the object.
          uid:
            type: string
            description: uid of the object.
          resourceVersion:
            type: string
            description: Version of the object that was seen.
        additionalProperties: {}
        description: What is known of the object. Nothing of it is believed.
    dev.capfn.node.changed:
      name: dev.capfn.node.changed
      title: A Node of a workload cluster changed
      description: "Fires when: a watch shows a change of a field that some function reads. Source: /clusters/{cluster}/workload/{namespace}/{name}/api/v1/nodes. Subject: {plural}/{name}."
      contentType: application/json
      headers:
        type: object
        required:
          - ce-specversion
          - ce-type
          - ce-id
          - ce-source
          - ce-subject
        properties:
          ce-specversion:
            type: string
            const: "1.0"
          ce-type:
            type: string
            const: dev.capfn.node.changed
          ce-time:
            type: string
            format: date-time
          ce-id:
            type: string
            minLength: 1
          ce-source:
            type: string
            minLength: 1
          ce-subject:
            type: string
            minLength: 1
      payload:
        type: object
        properties:
          apiVersion:
            type: string
            description: Group and version of the object.
          kind:
            type: string
            description: Kind of the object.
          namespace:
            type: string
            description: Namespace of the object.
          name:
            type: string
            description: Name of the object.
          uid:
            type: string
            description: uid of the object.
          resourceVersion:
            type: string
            description: Version of the object that was seen.
        additionalProperties: {}
        description: What is known of the object. Nothing of it is believed.
    dev.capfn.node.unhealthy:
      name: dev.capfn.node.unhealthy
      title: A Node of a workload cluster is not Ready any more, or is said to be so
      description: "Fires when: a watch shows that its condition Ready is no longer True; or an EventInjection says so of a Node or a Machine, which makes a RemediationRequest that finds out whether it is true. Source: /clusters/{cluster}/workload/{namespace}/{name}/api/v1/nodes. Subject: {plural}/{name}."
      contentType: application/json
      headers:
        type: object
        required:
          - ce-specversion
          - ce-type
          - ce-id
          - ce-source
          - ce-subject
        properties:
          ce-specversion:
            type: string
            const: "1.0"
          ce-type:
            type: string
            const: dev.capfn.node.unhealthy
          ce-time:
            type: string
            format: date-time
          ce-id:
            type: string
            minLength: 1
          ce-source:
            type: string
            minLength: 1
          ce-subject:
            type: string
            minLength: 1
      payload:
        type: object
        properties:
          apiVersion:
            type: string
            description: Group and version of the object.
          kind:
            type: string
            description: Kind of the object.
          namespace:
            type: string
            description: Namespace of the object.
          name:
            type: string
            description: Name of the object.
          uid:
            type: string
            description: uid of the object.
          resourceVersion:
            type: string
            description: Version of the object that was seen.
        additionalProperties: {}
        description: What is known of the object. Nothing of it is believed.
    dev.capfn.node.deleted:
      name: dev.capfn.node.deleted
      title: A Node is gone from a workload cluster
      description: "Fires when: the watch, or the difference of two lists, shows that it is gone. Source: /clusters/{cluster}/workload/{namespace}/{name}/api/v1/nodes. Subject: {plural}/{name}."
      contentType: application/json
      headers:
        type: object
        required:
          - ce-specversion
          - ce-type
          - ce-id
          - ce-source
          - ce-subject
        properties:
          ce-specversion:
            type: string
            const: "1.0"
          ce-type:
            type: string
            const: dev.capfn.node.deleted
          ce-time:
            type: string
            format: date-time
          ce-id:
            type: string
            minLength: 1
          ce-source:
            type: string
            minLength: 1
          ce-subject:
            type: string
            minLength: 1
      payload:
        type: object
        properties:
          apiVersion:
            type: string
            description: Group and version of the object.
          kind:
            type: string
            description: Kind of the object.
          namespace:
            type: string
            description: Namespace of the object.
          name:
            type: string
            description: Name of the object.
          uid:
            type: string
            description: uid of the object.
          resourceVersion:
            type: string
            description: Version of the object that was seen.
        additionalProperties: {}
        description: What is known of the object. Nothing of it is believed.
    dev.capfn.remediation.changed:
      name: dev.capfn.remediation.changed
      title: "A RemediationRequest or MachineRemediation appeared, changed or is gone: a machine is said to be unwell"
      description: "Fires when: a watch shows that it appeared, changed in a field that some function reads, or is gone. Source: /clusters/{cluster}/apis/{group}/{version}/{plural}. Subject: namespaces/{namespace}/{plural}/{name}."
      contentType: application/json
      headers:
        type: object
        required:
          - ce-specversion
          - ce-type
          - ce-id
          - ce-source
          - ce-subject
        properties:
          ce-specversion:
            type: string
            const: "1.0"
          ce-type:
            type: string
            const: dev.capfn.remediation.changed
          ce-time:
            type: string
            format: date-time
          ce-id:
            type: string
            minLength: 1
          ce-source:
            type: string
            minLength: 1
          ce-subject:
            type: string
            minLength: 1
      payload:
        type: object
        properties:
          apiVersion:
            type: string
            description: Group and version of the object.
          kind:
            type: string
            description: Kind of the object.
          namespace:
            type: string
            description: Namespace of the object.
          name:
            type: string
            description: Name of the object.
          uid:
            type: string
            description: uid of the object.
          resourceVersion:
            type: string
            description: Version of the object that was seen.
        additionalProperties: {}
        description: What is known of the object. Nothing of it is believed.
    dev.capfn.secret.changed:
      name: dev.capfn.secret.changed
      title: A Secret that is named by what we look at appeared, changed or is gone; never its content
      description: "Fires when: a watch shows that it appeared, changed in a field that some function reads, or is gone. Source: /clusters/{cluster}/api/v1/secrets. Subject: namespaces/{namespace}/{plural}/{name}."
      contentType: application/json
      headers:
        type: object
        required:
          - ce-specversion
          - ce-type
          - ce-id
          - ce-source
          - ce-subject
        properties:
          ce-specversion:
            type: string
            const: "1.0"
          ce-type:
            type: string
            const: dev.capfn.secret.changed
          ce-time:
            type: string
            format: date-time
          ce-id:
            type: string
            minLength: 1
          ce-source:
            type: string
            minLength: 1
          ce-subject:
            type: string
            minLength: 1
      payload:
        type: object
        properties:
          apiVersion:
            type: string
            description: Group and version of the object.
          kind:
            type: string
            description: Kind of the object.
          namespace:
            type: string
            description: Namespace of the object.
          name:
            type: string
            description: Name of the object.
          uid:
            type: string
            description: uid of the object.
          resourceVersion:
            type: string
            description: Version of the object that was seen.
        additionalProperties: {}
        description: What is known of the object. Nothing of it is believed.
    dev.capfn.connection.changed:
      name: dev.capfn.connection.changed
      title: A connection to Harvester, LXD, Incus or a workload API came up, failed or was replaced
      description: "Fires when: a connection was made, failed, or was replaced because its Secret changed. Source: /clusters/{cluster}/hub/apis/hub.capfn.dev/v1/connectionstates. Subject: {plural}/{name}."
      contentType: application/json
      headers:
        type: object
        required:
          - ce-specversion
          - ce-type
          - ce-id
          - ce-source
          - ce-subject
        properties:
          ce-specversion:
            type: string
            const: "1.0"
          ce-type:
            type: string
            const: dev.capfn.connection.changed
          ce-time:
            type: string
            format: date-time
          ce-id:
            type: string
            minLength: 1
          ce-source:
            type: string
            minLength: 1
          ce-subject:
            type: string
            minLength: 1
      payload:
        type: object
        properties:
          apiVersion:
            type: string
            description: Group and version of the object.
          kind:
            type: string
            description: Kind of the object.
          namespace:
            type: string
            description: Namespace of the object.
          name:
            type: string
            description: Name of the object.
          uid:
            type: string
            description: uid of the object.
          resourceVersion:
            type: string
            description: Version of the object that was seen.
        additionalProperties: {}
        description: What is known of the object. Nothing of it is believed.
    dev.capfn.certificate.expiring:
      name: dev.capfn.certificate.expiring
      title: "A certificate needs a person: it expires, is expired, not yet valid, not trusted or refused"
      description: "Fires when: `cert-reissue` finds a certificate of the cluster that it cannot reissue by itself, or whose state has become worse. Source: /clusters/{cluster}/functions/{function}. Subject: namespaces/{namespace}/harvesterclusters/{name}."
      contentType: application/json
      headers:
        type: object
        required:
          - ce-specversion
          - ce-type
          - ce-id
          - ce-source
          - ce-subject
        properties:
          ce-specversion:
            type: string
            const: "1.0"
          ce-type:
            type: string
            const: dev.capfn.certificate.expiring
          ce-time:
            type: string
            format: date-time
          ce-id:
            type: string
            minLength: 1
          ce-source:
            type: string
            minLength: 1
          ce-subject:
            type: string
            minLength: 1
      payload:
        type: object
        properties:
          cluster:
            type: string
            description: "`<namespace>/<name>` of the HarvesterCluster."
          reason:
            type: string
            description: Reason of the condition that says so.
          message:
            type: string
            description: Message of the condition.
        additionalProperties: {}
        description: What was found.
    dev.capfn.object.changed:
      name: dev.capfn.object.changed
      title: An object of a kind without a noun of its own appeared, changed or is gone
      description: "Fires when: a watch shows that it appeared, changed in a field that some function reads, or is gone. Source: /clusters/{cluster}/apis/{group}/{version}/{plural}. Subject: namespaces/{namespace}/{plural}/{name}."
      contentType: application/json
      headers:
        type: object
        required:
          - ce-specversion
          - ce-type
          - ce-id
          - ce-source
          - ce-subject
        properties:
          ce-specversion:
            type: string
            const: "1.0"
          ce-type:
            type: string
            const: dev.capfn.object.changed
          ce-time:
            type: string
            format: date-time
          ce-id:
            type: string
            minLength: 1
          ce-source:
            type: string
            minLength: 1
          ce-subject:
            type: string
            minLength: 1
      payload:
        type: object
        properties:
          apiVersion:
            type: string
            description: Group and version of the object.
          kind:
            type: string
            description: Kind of the object.
          namespace:
            type: string
            description: Namespace of the object.
          name:
            type: string
            description: Name of the object.
          uid:
            type: string
            description: uid of the object.
          resourceVersion:
            type: string
            description: Version of the object that was seen.
        additionalProperties: {}
        description: What is known of the object. Nothing of it is believed.
    dev.capfn.injection.changed:
      name: dev.capfn.injection.changed
      title: An EventInjection appeared, changed or is gone
      description: "Fires when: a watch shows that it appeared, changed in a field that some function reads, or is gone. Source: /clusters/{cluster}/apis/{group}/{version}/{plural}. Subject: namespaces/{namespace}/{plural}/{name}."
      contentType: application/json
      headers:
        type: object
        required:
          - ce-specversion
          - ce-type
          - ce-id
          - ce-source
          - ce-subject
        properties:
          ce-specversion:
            type: string
            const: "1.0"
          ce-type:
            type: string
            const: dev.capfn.injection.changed
          ce-time:
            type: string
            format: date-time
          ce-id:
            type: string
            minLength: 1
          ce-source:
            type: string
            minLength: 1
          ce-subject:
            type: string
            minLength: 1
      payload:
        type: object
        properties:
          apiVersion:
            type: string
            description: Group and version of the object.
          kind:
            type: string
            description: Kind of the object.
          namespace:
            type: string
            description: Namespace of the object.
          name:
            type: string
            description: Name of the object.
          uid:
            type: string
            description: uid of the object.
          resourceVersion:
            type: string
            description: Version of the object that was seen.
        additionalProperties: {}
        description: What is known of the object. Nothing of it is believed.
    dev.capfn.alert.firing:
      name: dev.capfn.alert.firing
      title: An alert fires whose machine is to be remediated
      description: "Fires when: Alertmanager sends a firing alert to `/alerts`, or lists one that was never sent, and its RemediationRequest is stored. Source: /clusters/{cluster}/ingress/alerts. Subject: namespaces/{namespace}/remediationrequests/{name}."
      contentType: application/json
      headers:
        type: object
        required:
          - ce-specversion
          - ce-type
          - ce-id
          - ce-source
          - ce-subject
        properties:
          ce-specversion:
            type: string
            const: "1.0"
          ce-type:
            type: string
            const: dev.capfn.alert.firing
          ce-time:
            type: string
            format: date-time
          ce-id:
            type: string
            minLength: 1
          ce-source:
            type: string
            minLength: 1
          ce-subject:
            type: string
            minLength: 1
      payload:
        type: object
        properties:
          name:
            type: string
            minLength: 1
            description: Name of the alert.
          fingerprint:
            type: string
            pattern: ^[0-9a-f]{1,64}$
            description: Hash of the alert's labels, as Alertmanager sends it.
          startsAt:
            type: string
            format: date-time
            description: When the alert began to fire, RFC 3339.
          endsAt:
            type: string
            format: date-time
            description: When it ended, RFC 3339; absent while it fires.
          labels:
            type: object
            propertyNames:
              type: string
            additionalProperties:
              type: string
            description: Labels of the alert; by them the machine is found.
        required:
          - name
          - fingerprint
          - startsAt
        additionalProperties: {}
        description: An alert, as far as its identity and its machine go.
    dev.capfn.alert.resolved:
      name: dev.capfn.alert.resolved
      title: An alert that asked for remediation has ended
      description: "Fires when: Alertmanager sends a resolved alert to `/alerts`, or no longer lists it, and its RemediationRequest says so. Source: /clusters/{cluster}/ingress/alerts. Subject: namespaces/{namespace}/remediationrequests/{name}."
      contentType: application/json
      headers:
        type: object
        required:
          - ce-specversion
          - ce-type
          - ce-id
          - ce-source
          - ce-subject
        properties:
          ce-specversion:
            type: string
            const: "1.0"
          ce-type:
            type: string
            const: dev.capfn.alert.resolved
          ce-time:
            type: string
            format: date-time
          ce-id:
            type: string
            minLength: 1
          ce-source:
            type: string
            minLength: 1
          ce-subject:
            type: string
            minLength: 1
      payload:
        type: object
        properties:
          name:
            type: string
            minLength: 1
            description: Name of the alert.
          fingerprint:
            type: string
            pattern: ^[0-9a-f]{1,64}$
            description: Hash of the alert's labels, as Alertmanager sends it.
          startsAt:
            type: string
            format: date-time
            description: When the alert began to fire, RFC 3339.
          endsAt:
            type: string
            format: date-time
            description: When it ended, RFC 3339; absent while it fires.
          labels:
            type: object
            propertyNames:
              type: string
            additionalProperties:
              type: string
            description: Labels of the alert; by them the machine is found.
        required:
          - name
          - fingerprint
          - startsAt
        additionalProperties: {}
        description: An alert, as far as its identity and its machine go.
    dev.capfn.step.due:
      name: dev.capfn.step.due
      title: A time a function asked for has come
      description: "Fires when: the time has come that a step asked for, or a wait has lasted too long. Source: /clusters/{cluster}/hub. Subject: {item}."
      contentType: application/json
      headers:
        type: object
        required:
          - ce-specversion
          - ce-type
          - ce-id
          - ce-source
          - ce-subject
        properties:
          ce-specversion:
            type: string
            const: "1.0"
          ce-type:
            type: string
            const: dev.capfn.step.due
          ce-time:
            type: string
            format: date-time
          ce-id:
            type: string
            minLength: 1
          ce-source:
            type: string
            minLength: 1
          ce-subject:
            type: string
            minLength: 1
      payload:
        type: object
        properties: {}
        additionalProperties: {}
        description: Nothing is needed.
    dev.capfn.step.swept:
      name: dev.capfn.step.swept
      title: The regular sweep checked the object again
      description: "Fires when: capfn checks every object again now and then, without a request. Source: /clusters/{cluster}/hub. Subject: sweep."
      contentType: application/json
      headers:
        type: object
        required:
          - ce-specversion
          - ce-type
          - ce-id
          - ce-source
          - ce-subject
        properties:
          ce-specversion:
            type: string
            const: "1.0"
          ce-type:
            type: string
            const: dev.capfn.step.swept
          ce-time:
            type: string
            format: date-time
          ce-id:
            type: string
            minLength: 1
          ce-source:
            type: string
            minLength: 1
          ce-subject:
            type: string
            minLength: 1
      payload:
        type: object
        properties: {}
        additionalProperties: {}
        description: Nothing is needed.
    dev.capfn.step.ended:
      name: dev.capfn.step.ended
      title: "A step ended: what it came to, and what it wrote"
      description: "Fires when: a function has answered for an object, or failed to; only observers get this event. Source: /clusters/{cluster}/functions/{function}. Subject: namespaces/{namespace}/{plural}/{name}."
      contentType: application/json
      headers:
        type: object
        required:
          - ce-specversion
          - ce-type
          - ce-id
          - ce-source
          - ce-subject
        properties:
          ce-specversion:
            type: string
            const: "1.0"
          ce-type:
            type: string
            const: dev.capfn.step.ended
          ce-time:
            type: string
            format: date-time
          ce-id:
            type: string
            minLength: 1
          ce-source:
            type: string
            minLength: 1
          ce-subject:
            type: string
            minLength: 1
      payload:
        type: object
        properties:
          apiVersion:
            type: string
            description: Group and version of the object.
          kind:
            type: string
            description: Kind of the object.
          namespace:
            type: string
            description: Namespace of the object.
          name:
            type: string
            description: Name of the object.
          uid:
            type: string
            description: uid of the object.
          resourceVersion:
            type: string
            description: Version of the object that was seen.
          function:
            type: string
            description: Name of the function.
          outcome:
            type: string
            enum:
              - done
              - waitFor
              - requeueAfter
              - failed
              - fault
            description: What the step said; `fault` when it threw.
          reason:
            type: string
            description: Why, in one word; empty for `done`.
          durationMs:
            type: number
            description: How long it ran, ms.
          writes:
            type: array
            items:
              type: object
              properties:
                verb:
                  type: string
                connection:
                  type: string
                resource:
                  type: string
                name:
                  type: string
              required:
                - verb
                - connection
                - resource
                - name
              additionalProperties: {}
            description: "What it wrote: verb, API server, resource, namespace and name."
        additionalProperties: {}
        description: What became of a step. The object is the one the step was for.
    dev.capfn.hub.started:
      name: dev.capfn.hub.started
      title: The hub started and has checked everything once
      description: "Fires when: the first list that an object's functions need is complete. Source: /clusters/{cluster}/hub. Subject: {collection}."
      contentType: application/json
      headers:
        type: object
        required:
          - ce-specversion
          - ce-type
          - ce-id
          - ce-source
          - ce-subject
        properties:
          ce-specversion:
            type: string
            const: "1.0"
          ce-type:
            type: string
            const: dev.capfn.hub.started
          ce-time:
            type: string
            format: date-time
          ce-id:
            type: string
            minLength: 1
          ce-source:
            type: string
            minLength: 1
          ce-subject:
            type: string
            minLength: 1
      payload:
        type: object
        properties: {}
        additionalProperties: {}
        description: Nothing is needed.
    dev.capfn.cluster.created.step:
      name: dev.capfn.cluster.created.step
      title: "A Cluster or its infrastructure appeared: work for balancer-provision, cert-reissue, cert-reissue-incus, cloud-config, cluster-connect, etcd-snapshot, identity-fanout, lb-provision, pool-provision, pool-reclaim, rancher-import, server-observe"
      contentType: application/json
      headers:
        type: object
        required:
          - ce-specversion
          - ce-type
          - ce-id
          - ce-source
          - ce-subject
          - ce-causationid
          - ce-function
          - ce-attempt
          - ce-partitionkey
          - ce-sequence
        properties:
          ce-specversion:
            type: string
            const: "1.0"
          ce-type:
            type: string
            const: dev.capfn.cluster.created
          ce-time:
            type: string
            format: date-time
          ce-id:
            type: string
            minLength: 1
          ce-source:
            type: string
            minLength: 1
          ce-subject:
            type: string
            minLength: 1
          ce-causationid:
            type: string
            minLength: 1
          ce-function:
            type: string
            minLength: 1
          ce-attempt:
            type: string
            minLength: 1
          ce-partitionkey:
            type: string
            minLength: 1
          ce-sequence:
            type: string
            minLength: 1
      payload:
        $ref: "#/components/schemas/step"
    dev.capfn.cluster.changed.step:
      name: dev.capfn.cluster.changed.step
      title: "A Cluster or its infrastructure changed: work for address-claim, api-publish, balancer-configure, balancer-provision, cert-reissue, cert-reissue-incus, claim-release, claim-serve, cloud-config, cluster-connect, cluster-delete, csr-approve, csr-approve-incus, etcd-relieve, etcd-remove, etcd-snapshot, identity-fanout, identity-hold, identity-hold-incus, infrastructure-delete, instance-create, instance-delete, instance-diagnose, instance-observe, ip-allocate, ip-release, lb-provision, machine-diagnose, machine-observe, node-cert-reissue, node-cert-reissue-incus, pool-provision, pool-reclaim, rancher-import, remains-delete, server-observe, template-capacity, template-capacity-incus, vm-create, vm-delete, vm-start"
      contentType: application/json
      headers:
        type: object
        required:
          - ce-specversion
          - ce-type
          - ce-id
          - ce-source
          - ce-subject
          - ce-causationid
          - ce-function
          - ce-attempt
          - ce-partitionkey
          - ce-sequence
        properties:
          ce-specversion:
            type: string
            const: "1.0"
          ce-type:
            type: string
            const: dev.capfn.cluster.changed
          ce-time:
            type: string
            format: date-time
          ce-id:
            type: string
            minLength: 1
          ce-source:
            type: string
            minLength: 1
          ce-subject:
            type: string
            minLength: 1
          ce-causationid:
            type: string
            minLength: 1
          ce-function:
            type: string
            minLength: 1
          ce-attempt:
            type: string
            minLength: 1
          ce-partitionkey:
            type: string
            minLength: 1
          ce-sequence:
            type: string
            minLength: 1
      payload:
        $ref: "#/components/schemas/step"
    dev.capfn.cluster.deleting.step:
      name: dev.capfn.cluster.deleting.step
      title: "Deletion of a Cluster or its infrastructure was asked for: work for cluster-connect, cluster-delete, etcd-remove, infrastructure-delete"
      contentType: application/json
      headers:
        type: object
        required:
          - ce-specversion
          - ce-type
          - ce-id
          - ce-source
          - ce-subject
          - ce-causationid
          - ce-function
          - ce-attempt
          - ce-partitionkey
          - ce-sequence
        properties:
          ce-specversion:
            type: string
            const: "1.0"
          ce-type:
            type: string
            const: dev.capfn.cluster.deleting
          ce-time:
            type: string
            format: date-time
          ce-id:
            type: string
            minLength: 1
          ce-source:
            type: string
            minLength: 1
          ce-subject:
            type: string
            minLength: 1
          ce-causationid:
            type: string
            minLength: 1
          ce-function:
            type: string
            minLength: 1
          ce-attempt:
            type: string
            minLength: 1
          ce-partitionkey:
            type: string
            minLength: 1
          ce-sequence:
            type: string
            minLength: 1
      payload:
        $ref: "#/components/schemas/step"
    dev.capfn.cluster.deleted.step:
      name: dev.capfn.cluster.deleted.step
      title: "A Cluster or its infrastructure is gone: work for identity-hold, identity-hold-incus"
      contentType: application/json
      headers:
        type: object
        required:
          - ce-specversion
          - ce-type
          - ce-id
          - ce-source
          - ce-subject
          - ce-causationid
          - ce-function
          - ce-attempt
          - ce-partitionkey
          - ce-sequence
        properties:
          ce-specversion:
            type: string
            const: "1.0"
          ce-type:
            type: string
            const: dev.capfn.cluster.deleted
          ce-time:
            type: string
            format: date-time
          ce-id:
            type: string
            minLength: 1
          ce-source:
            type: string
            minLength: 1
          ce-subject:
            type: string
            minLength: 1
          ce-causationid:
            type: string
            minLength: 1
          ce-function:
            type: string
            minLength: 1
          ce-attempt:
            type: string
            minLength: 1
          ce-partitionkey:
            type: string
            minLength: 1
          ce-sequence:
            type: string
            minLength: 1
      payload:
        $ref: "#/components/schemas/step"
    dev.capfn.machine.created.step:
      name: dev.capfn.machine.created.step
      title: "A Machine or its infrastructure appeared: work for address-claim, alert-resolve, etcd-remove, instance-create, instance-diagnose, instance-observe, ip-allocate, lb-provision, machine-diagnose, machine-observe, vm-create"
      contentType: application/json
      headers:
        type: object
        required:
          - ce-specversion
          - ce-type
          - ce-id
          - ce-source
          - ce-subject
          - ce-causationid
          - ce-function
          - ce-attempt
          - ce-partitionkey
          - ce-sequence
        properties:
          ce-specversion:
            type: string
            const: "1.0"
          ce-type:
            type: string
            const: dev.capfn.machine.created
          ce-time:
            type: string
            format: date-time
          ce-id:
            type: string
            minLength: 1
          ce-source:
            type: string
            minLength: 1
          ce-subject:
            type: string
            minLength: 1
          ce-causationid:
            type: string
            minLength: 1
          ce-function:
            type: string
            minLength: 1
          ce-attempt:
            type: string
            minLength: 1
          ce-partitionkey:
            type: string
            minLength: 1
          ce-sequence:
            type: string
            minLength: 1
      payload:
        $ref: "#/components/schemas/step"
    dev.capfn.machine.changed.step:
      name: dev.capfn.machine.changed.step
      title: "A Machine or its infrastructure changed: work for address-claim, address-withdraw, alert-resolve, balancer-configure, csr-approve, csr-approve-incus, etcd-remove, instance-create, instance-delete, instance-diagnose, instance-observe, ip-allocate, ip-release, lb-provision, machine-diagnose, machine-observe, machine-remediate, machine-remediate-incus, node-cert-reissue, node-cert-reissue-incus, node-init, node-init-incus, node-remediate, node-remediate-incus, pool-reclaim, remediation-report, vm-create, vm-delete, vm-start"
      contentType: application/json
      headers:
        type: object
        required:
          - ce-specversion
          - ce-type
          - ce-id
          - ce-source
          - ce-subject
          - ce-causationid
          - ce-function
          - ce-attempt
          - ce-partitionkey
          - ce-sequence
        properties:
          ce-specversion:
            type: string
            const: "1.0"
          ce-type:
            type: string
            const: dev.capfn.machine.changed
          ce-time:
            type: string
            format: date-time
          ce-id:
            type: string
            minLength: 1
          ce-source:
            type: string
            minLength: 1
          ce-subject:
            type: string
            minLength: 1
          ce-causationid:
            type: string
            minLength: 1
          ce-function:
            type: string
            minLength: 1
          ce-attempt:
            type: string
            minLength: 1
          ce-partitionkey:
            type: string
            minLength: 1
          ce-sequence:
            type: string
            minLength: 1
      payload:
        $ref: "#/components/schemas/step"
    dev.capfn.machine.deleting.step:
      name: dev.capfn.machine.deleting.step
      title: "Deletion of a Machine or its infrastructure was asked for: work for address-withdraw, balancer-configure, etcd-remove, instance-delete, instance-observe, ip-release, machine-observe, vm-delete"
      contentType: application/json
      headers:
        type: object
        required:
          - ce-specversion
          - ce-type
          - ce-id
          - ce-source
          - ce-subject
          - ce-causationid
          - ce-function
          - ce-attempt
          - ce-partitionkey
          - ce-sequence
        properties:
          ce-specversion:
            type: string
            const: "1.0"
          ce-type:
            type: string
            const: dev.capfn.machine.deleting
          ce-time:
            type: string
            format: date-time
          ce-id:
            type: string
            minLength: 1
          ce-source:
            type: string
            minLength: 1
          ce-subject:
            type: string
            minLength: 1
          ce-causationid:
            type: string
            minLength: 1
          ce-function:
            type: string
            minLength: 1
          ce-attempt:
            type: string
            minLength: 1
          ce-partitionkey:
            type: string
            minLength: 1
          ce-sequence:
            type: string
            minLength: 1
      payload:
        $ref: "#/components/schemas/step"
    dev.capfn.machine.deleted.step:
      name: dev.capfn.machine.deleted.step
      title: "A Machine or its infrastructure is gone: work for balancer-configure, cluster-delete, etcd-remove, infrastructure-delete, inventory-audit, machine-remediate, machine-remediate-incus, node-remediate, node-remediate-incus, pool-reclaim, remains-delete"
      contentType: application/json
      headers:
        type: object
        required:
          - ce-specversion
          - ce-type
          - ce-id
          - ce-source
          - ce-subject
          - ce-causationid
          - ce-function
          - ce-attempt
          - ce-partitionkey
          - ce-sequence
        properties:
          ce-specversion:
            type: string
            const: "1.0"
          ce-type:
            type: string
            const: dev.capfn.machine.deleted
          ce-time:
            type: string
            format: date-time
          ce-id:
            type: string
            minLength: 1
          ce-source:
            type: string
            minLength: 1
          ce-subject:
            type: string
            minLength: 1
          ce-causationid:
            type: string
            minLength: 1
          ce-function:
            type: string
            minLength: 1
          ce-attempt:
            type: string
            minLength: 1
          ce-partitionkey:
            type: string
            minLength: 1
          ce-sequence:
            type: string
            minLength: 1
      payload:
        $ref: "#/components/schemas/step"
    dev.capfn.vm.created.step:
      name: dev.capfn.vm.created.step
      title: "A VM or container appeared on Harvester, LXD or Incus: work for api-publish, balancer-configure, instance-create, instance-diagnose, instance-observe, inventory-audit, lb-provision, machine-diagnose, machine-observe"
      contentType: application/json
      headers:
        type: object
        required:
          - ce-specversion
          - ce-type
          - ce-id
          - ce-source
          - ce-subject
          - ce-causationid
          - ce-function
          - ce-attempt
          - ce-partitionkey
          - ce-sequence
        properties:
          ce-specversion:
            type: string
            const: "1.0"
          ce-type:
            type: string
            const: dev.capfn.vm.created
          ce-time:
            type: string
            format: date-time
          ce-id:
            type: string
            minLength: 1
          ce-source:
            type: string
            minLength: 1
          ce-subject:
            type: string
            minLength: 1
          ce-causationid:
            type: string
            minLength: 1
          ce-function:
            type: string
            minLength: 1
          ce-attempt:
            type: string
            minLength: 1
          ce-partitionkey:
            type: string
            minLength: 1
          ce-sequence:
            type: string
            minLength: 1
      payload:
        $ref: "#/components/schemas/step"
    dev.capfn.vm.changed.step:
      name: dev.capfn.vm.changed.step
      title: "A VM or container changed on Harvester, LXD or Incus: work for api-publish, balancer-configure, balancer-provision, instance-diagnose, instance-observe, machine-diagnose, machine-observe, machine-remediate, machine-remediate-incus, node-remediate, node-remediate-incus, vm-delete, vm-start"
      contentType: application/json
      headers:
        type: object
        required:
          - ce-specversion
          - ce-type
          - ce-id
          - ce-source
          - ce-subject
          - ce-causationid
          - ce-function
          - ce-attempt
          - ce-partitionkey
          - ce-sequence
        properties:
          ce-specversion:
            type: string
            const: "1.0"
          ce-type:
            type: string
            const: dev.capfn.vm.changed
          ce-time:
            type: string
            format: date-time
          ce-id:
            type: string
            minLength: 1
          ce-source:
            type: string
            minLength: 1
          ce-subject:
            type: string
            minLength: 1
          ce-causationid:
            type: string
            minLength: 1
          ce-function:
            type: string
            minLength: 1
          ce-attempt:
            type: string
            minLength: 1
          ce-partitionkey:
            type: string
            minLength: 1
          ce-sequence:
            type: string
            minLength: 1
      payload:
        $ref: "#/components/schemas/step"
    dev.capfn.vm.deleting.step:
      name: dev.capfn.vm.deleting.step
      title: "Deletion of a VM was asked for on Harvester: work for machine-observe, vm-delete"
      contentType: application/json
      headers:
        type: object
        required:
          - ce-specversion
          - ce-type
          - ce-id
          - ce-source
          - ce-subject
          - ce-causationid
          - ce-function
          - ce-attempt
          - ce-partitionkey
          - ce-sequence
        properties:
          ce-specversion:
            type: string
            const: "1.0"
          ce-type:
            type: string
            const: dev.capfn.vm.deleting
          ce-time:
            type: string
            format: date-time
          ce-id:
            type: string
            minLength: 1
          ce-source:
            type: string
            minLength: 1
          ce-subject:
            type: string
            minLength: 1
          ce-causationid:
            type: string
            minLength: 1
          ce-function:
            type: string
            minLength: 1
          ce-attempt:
            type: string
            minLength: 1
          ce-partitionkey:
            type: string
            minLength: 1
          ce-sequence:
            type: string
            minLength: 1
      payload:
        $ref: "#/components/schemas/step"
    dev.capfn.vm.deleted.step:
      name: dev.capfn.vm.deleted.step
      title: "A VM or container is gone from Harvester, LXD or Incus: work for address-withdraw, balancer-provision, instance-create, instance-delete, instance-observe, inventory-audit, ip-release, machine-observe, machine-remediate, machine-remediate-incus, node-remediate, node-remediate-incus, pool-reclaim, remains-delete, vm-delete"
      contentType: application/json
      headers:
        type: object
        required:
          - ce-specversion
          - ce-type
          - ce-id
          - ce-source
          - ce-subject
          - ce-causationid
          - ce-function
          - ce-attempt
          - ce-partitionkey
          - ce-sequence
        properties:
          ce-specversion:
            type: string
            const: "1.0"
          ce-type:
            type: string
            const: dev.capfn.vm.deleted
          ce-time:
            type: string
            format: date-time
          ce-id:
            type: string
            minLength: 1
          ce-source:
            type: string
            minLength: 1
          ce-subject:
            type: string
            minLength: 1
          ce-causationid:
            type: string
            minLength: 1
          ce-function:
            type: string
            minLength: 1
          ce-attempt:
            type: string
            minLength: 1
          ce-partitionkey:
            type: string
            minLength: 1
          ce-sequence:
            type: string
            minLength: 1
      payload:
        $ref: "#/components/schemas/step"
    dev.capfn.ippool.changed.step:
      name: dev.capfn.ippool.changed.step
      title: "An IPPool on Harvester appeared, changed or is gone: work for address-withdraw, claim-pool-observe, claim-release, claim-serve, cluster-delete, ip-allocate, ip-release, lb-provision, machine-observe, pool-provision, pool-reclaim, vm-create, vm-delete"
      contentType: application/json
      headers:
        type: object
        required:
          - ce-specversion
          - ce-type
          - ce-id
          - ce-source
          - ce-subject
          - ce-causationid
          - ce-function
          - ce-attempt
          - ce-partitionkey
          - ce-sequence
        properties:
          ce-specversion:
            type: string
            const: "1.0"
          ce-type:
            type: string
            const: dev.capfn.ippool.changed
          ce-time:
            type: string
            format: date-time
          ce-id:
            type: string
            minLength: 1
          ce-source:
            type: string
            minLength: 1
          ce-subject:
            type: string
            minLength: 1
          ce-causationid:
            type: string
            minLength: 1
          ce-function:
            type: string
            minLength: 1
          ce-attempt:
            type: string
            minLength: 1
          ce-partitionkey:
            type: string
            minLength: 1
          ce-sequence:
            type: string
            minLength: 1
      payload:
        $ref: "#/components/schemas/step"
    dev.capfn.image.changed.step:
      name: dev.capfn.image.changed.step
      title: "A VirtualMachineImage on Harvester appeared, changed or is gone: work for machine-observe, vm-create"
      contentType: application/json
      headers:
        type: object
        required:
          - ce-specversion
          - ce-type
          - ce-id
          - ce-source
          - ce-subject
          - ce-causationid
          - ce-function
          - ce-attempt
          - ce-partitionkey
          - ce-sequence
        properties:
          ce-specversion:
            type: string
            const: "1.0"
          ce-type:
            type: string
            const: dev.capfn.image.changed
          ce-time:
            type: string
            format: date-time
          ce-id:
            type: string
            minLength: 1
          ce-source:
            type: string
            minLength: 1
          ce-subject:
            type: string
            minLength: 1
          ce-causationid:
            type: string
            minLength: 1
          ce-function:
            type: string
            minLength: 1
          ce-attempt:
            type: string
            minLength: 1
          ce-partitionkey:
            type: string
            minLength: 1
          ce-sequence:
            type: string
            minLength: 1
      payload:
        $ref: "#/components/schemas/step"
    dev.capfn.keypair.changed.step:
      name: dev.capfn.keypair.changed.step
      title: "A KeyPair on Harvester appeared, changed or is gone: work for machine-observe, vm-create"
      contentType: application/json
      headers:
        type: object
        required:
          - ce-specversion
          - ce-type
          - ce-id
          - ce-source
          - ce-subject
          - ce-causationid
          - ce-function
          - ce-attempt
          - ce-partitionkey
          - ce-sequence
        properties:
          ce-specversion:
            type: string
            const: "1.0"
          ce-type:
            type: string
            const: dev.capfn.keypair.changed
          ce-time:
            type: string
            format: date-time
          ce-id:
            type: string
            minLength: 1
          ce-source:
            type: string
            minLength: 1
          ce-subject:
            type: string
            minLength: 1
          ce-causationid:
            type: string
            minLength: 1
          ce-function:
            type: string
            minLength: 1
          ce-attempt:
            type: string
            minLength: 1
          ce-partitionkey:
            type: string
            minLength: 1
          ce-sequence:
            type: string
            minLength: 1
      payload:
        $ref: "#/components/schemas/step"
    dev.capfn.node.registered.step:
      name: dev.capfn.node.registered.step
      title: "A Node appeared in a workload cluster: work for node-init, node-init-incus"
      contentType: application/json
      headers:
        type: object
        required:
          - ce-specversion
          - ce-type
          - ce-id
          - ce-source
          - ce-subject
          - ce-causationid
          - ce-function
          - ce-attempt
          - ce-partitionkey
          - ce-sequence
        properties:
          ce-specversion:
            type: string
            const: "1.0"
          ce-type:
            type: string
            const: dev.capfn.node.registered
          ce-time:
            type: string
            format: date-time
          ce-id:
            type: string
            minLength: 1
          ce-source:
            type: string
            minLength: 1
          ce-subject:
            type: string
            minLength: 1
          ce-causationid:
            type: string
            minLength: 1
          ce-function:
            type: string
            minLength: 1
          ce-attempt:
            type: string
            minLength: 1
          ce-partitionkey:
            type: string
            minLength: 1
          ce-sequence:
            type: string
            minLength: 1
      payload:
        $ref: "#/components/schemas/step"
    dev.capfn.node.changed.step:
      name: dev.capfn.node.changed.step
      title: "A Node of a workload cluster changed: work for machine-remediate, machine-remediate-incus, node-init, node-init-incus, node-remediate, node-remediate-incus"
      contentType: application/json
      headers:
        type: object
        required:
          - ce-specversion
          - ce-type
          - ce-id
          - ce-source
          - ce-subject
          - ce-causationid
          - ce-function
          - ce-attempt
          - ce-partitionkey
          - ce-sequence
        properties:
          ce-specversion:
            type: string
            const: "1.0"
          ce-type:
            type: string
            const: dev.capfn.node.changed
          ce-time:
            type: string
            format: date-time
          ce-id:
            type: string
            minLength: 1
          ce-source:
            type: string
            minLength: 1
          ce-subject:
            type: string
            minLength: 1
          ce-causationid:
            type: string
            minLength: 1
          ce-function:
            type: string
            minLength: 1
          ce-attempt:
            type: string
            minLength: 1
          ce-partitionkey:
            type: string
            minLength: 1
          ce-sequence:
            type: string
            minLength: 1
      payload:
        $ref: "#/components/schemas/step"
    dev.capfn.node.unhealthy.step:
      name: dev.capfn.node.unhealthy.step
      title: "A Node of a workload cluster is not Ready any more, or is said to be so: work for machine-remediate, machine-remediate-incus, node-init, node-init-incus, node-remediate, node-remediate-incus"
      contentType: application/json
      headers:
        type: object
        required:
          - ce-specversion
          - ce-type
          - ce-id
          - ce-source
          - ce-subject
          - ce-causationid
          - ce-function
          - ce-attempt
          - ce-partitionkey
          - ce-sequence
        properties:
          ce-specversion:
            type: string
            const: "1.0"
          ce-type:
            type: string
            const: dev.capfn.node.unhealthy
          ce-time:
            type: string
            format: date-time
          ce-id:
            type: string
            minLength: 1
          ce-source:
            type: string
            minLength: 1
          ce-subject:
            type: string
            minLength: 1
          ce-causationid:
            type: string
            minLength: 1
          ce-function:
            type: string
            minLength: 1
          ce-attempt:
            type: string
            minLength: 1
          ce-partitionkey:
            type: string
            minLength: 1
          ce-sequence:
            type: string
            minLength: 1
      payload:
        $ref: "#/components/schemas/step"
    dev.capfn.node.deleted.step:
      name: dev.capfn.node.deleted.step
      title: "A Node is gone from a workload cluster: work for machine-remediate, machine-remediate-incus, node-remediate, node-remediate-incus"
      contentType: application/json
      headers:
        type: object
        required:
          - ce-specversion
          - ce-type
          - ce-id
          - ce-source
          - ce-subject
          - ce-causationid
          - ce-function
          - ce-attempt
          - ce-partitionkey
          - ce-sequence
        properties:
          ce-specversion:
            type: string
            const: "1.0"
          ce-type:
            type: string
            const: dev.capfn.node.deleted
          ce-time:
            type: string
            format: date-time
          ce-id:
            type: string
            minLength: 1
          ce-source:
            type: string
            minLength: 1
          ce-subject:
            type: string
            minLength: 1
          ce-causationid:
            type: string
            minLength: 1
          ce-function:
            type: string
            minLength: 1
          ce-attempt:
            type: string
            minLength: 1
          ce-partitionkey:
            type: string
            minLength: 1
          ce-sequence:
            type: string
            minLength: 1
      payload:
        $ref: "#/components/schemas/step"
    dev.capfn.remediation.changed.step:
      name: dev.capfn.remediation.changed.step
      title: "A RemediationRequest or MachineRemediation appeared, changed or is gone: a machine is said to be unwell: work for alert-resolve, machine-remediate, machine-remediate-incus, node-remediate, node-remediate-incus, remediation-expire, remediation-report"
      contentType: application/json
      headers:
        type: object
        required:
          - ce-specversion
          - ce-type
          - ce-id
          - ce-source
          - ce-subject
          - ce-causationid
          - ce-function
          - ce-attempt
          - ce-partitionkey
          - ce-sequence
        properties:
          ce-specversion:
            type: string
            const: "1.0"
          ce-type:
            type: string
            const: dev.capfn.remediation.changed
          ce-time:
            type: string
            format: date-time
          ce-id:
            type: string
            minLength: 1
          ce-source:
            type: string
            minLength: 1
          ce-subject:
            type: string
            minLength: 1
          ce-causationid:
            type: string
            minLength: 1
          ce-function:
            type: string
            minLength: 1
          ce-attempt:
            type: string
            minLength: 1
          ce-partitionkey:
            type: string
            minLength: 1
          ce-sequence:
            type: string
            minLength: 1
      payload:
        $ref: "#/components/schemas/step"
    dev.capfn.secret.changed.step:
      name: dev.capfn.secret.changed.step
      title: "A Secret that is named by what we look at appeared, changed or is gone; never its content: work for cert-reissue, cert-reissue-incus, etcd-remove, etcd-snapshot, identity-fanout, identity-hold, identity-hold-incus, identity-rotate, machine-observe, tls-reissue, vm-create"
      contentType: application/json
      headers:
        type: object
        required:
          - ce-specversion
          - ce-type
          - ce-id
          - ce-source
          - ce-subject
          - ce-causationid
          - ce-function
          - ce-attempt
          - ce-partitionkey
          - ce-sequence
        properties:
          ce-specversion:
            type: string
            const: "1.0"
          ce-type:
            type: string
            const: dev.capfn.secret.changed
          ce-time:
            type: string
            format: date-time
          ce-id:
            type: string
            minLength: 1
          ce-source:
            type: string
            minLength: 1
          ce-subject:
            type: string
            minLength: 1
          ce-causationid:
            type: string
            minLength: 1
          ce-function:
            type: string
            minLength: 1
          ce-attempt:
            type: string
            minLength: 1
          ce-partitionkey:
            type: string
            minLength: 1
          ce-sequence:
            type: string
            minLength: 1
      payload:
        $ref: "#/components/schemas/step"
    dev.capfn.connection.changed.step:
      name: dev.capfn.connection.changed.step
      title: "A connection to Harvester, LXD, Incus or a workload API came up, failed or was replaced: work for address-claim, address-withdraw, balancer-provision, cert-reissue, cert-reissue-incus, claim-pool-observe, claim-release, cloud-config, cluster-connect, cluster-delete, csr-approve, csr-approve-incus, infrastructure-delete, instance-create, instance-delete, instance-observe, ip-allocate, ip-release, lb-provision, machine-observe, machine-remediate, machine-remediate-incus, node-init, node-init-incus, node-remediate, node-remediate-incus, pool-provision, pool-reclaim, remains-delete, server-observe, vm-create, vm-delete, vm-start"
      contentType: application/json
      headers:
        type: object
        required:
          - ce-specversion
          - ce-type
          - ce-id
          - ce-source
          - ce-subject
          - ce-causationid
          - ce-function
          - ce-attempt
          - ce-partitionkey
          - ce-sequence
        properties:
          ce-specversion:
            type: string
            const: "1.0"
          ce-type:
            type: string
            const: dev.capfn.connection.changed
          ce-time:
            type: string
            format: date-time
          ce-id:
            type: string
            minLength: 1
          ce-source:
            type: string
            minLength: 1
          ce-subject:
            type: string
            minLength: 1
          ce-causationid:
            type: string
            minLength: 1
          ce-function:
            type: string
            minLength: 1
          ce-attempt:
            type: string
            minLength: 1
          ce-partitionkey:
            type: string
            minLength: 1
          ce-sequence:
            type: string
            minLength: 1
      payload:
        $ref: "#/components/schemas/step"
    dev.capfn.object.changed.step:
      name: dev.capfn.object.changed.step
      title: "An object of a kind without a noun of its own appeared, changed or is gone: work for address-claim, address-withdraw, claim-pool-observe, claim-release, claim-serve, cloud-config, cluster-connect, cluster-delete, csr-approve, csr-approve-incus, identity-hold, identity-hold-incus, lb-provision, remains-delete, template-capacity, template-capacity-incus"
      contentType: application/json
      headers:
        type: object
        required:
          - ce-specversion
          - ce-type
          - ce-id
          - ce-source
          - ce-subject
          - ce-causationid
          - ce-function
          - ce-attempt
          - ce-partitionkey
          - ce-sequence
        properties:
          ce-specversion:
            type: string
            const: "1.0"
          ce-type:
            type: string
            const: dev.capfn.object.changed
          ce-time:
            type: string
            format: date-time
          ce-id:
            type: string
            minLength: 1
          ce-source:
            type: string
            minLength: 1
          ce-subject:
            type: string
            minLength: 1
          ce-causationid:
            type: string
            minLength: 1
          ce-function:
            type: string
            minLength: 1
          ce-attempt:
            type: string
            minLength: 1
          ce-partitionkey:
            type: string
            minLength: 1
          ce-sequence:
            type: string
            minLength: 1
      payload:
        $ref: "#/components/schemas/step"
    dev.capfn.injection.changed.step:
      name: dev.capfn.injection.changed.step
      title: "An EventInjection appeared, changed or is gone: work for event-inject"
      contentType: application/json
      headers:
        type: object
        required:
          - ce-specversion
          - ce-type
          - ce-id
          - ce-source
          - ce-subject
          - ce-causationid
          - ce-function
          - ce-attempt
          - ce-partitionkey
          - ce-sequence
        properties:
          ce-specversion:
            type: string
            const: "1.0"
          ce-type:
            type: string
            const: dev.capfn.injection.changed
          ce-time:
            type: string
            format: date-time
          ce-id:
            type: string
            minLength: 1
          ce-source:
            type: string
            minLength: 1
          ce-subject:
            type: string
            minLength: 1
          ce-causationid:
            type: string
            minLength: 1
          ce-function:
            type: string
            minLength: 1
          ce-attempt:
            type: string
            minLength: 1
          ce-partitionkey:
            type: string
            minLength: 1
          ce-sequence:
            type: string
            minLength: 1
      payload:
        $ref: "#/components/schemas/step"
    dev.capfn.alert.firing.step:
      name: dev.capfn.alert.firing.step
      title: "An alert fires whose machine is to be remediated: work for alert-resolve"
      contentType: application/json
      headers:
        type: object
        required:
          - ce-specversion
          - ce-type
          - ce-id
          - ce-source
          - ce-subject
          - ce-causationid
          - ce-function
          - ce-attempt
          - ce-partitionkey
          - ce-sequence
        properties:
          ce-specversion:
            type: string
            const: "1.0"
          ce-type:
            type: string
            const: dev.capfn.alert.firing
          ce-time:
            type: string
            format: date-time
          ce-id:
            type: string
            minLength: 1
          ce-source:
            type: string
            minLength: 1
          ce-subject:
            type: string
            minLength: 1
          ce-causationid:
            type: string
            minLength: 1
          ce-function:
            type: string
            minLength: 1
          ce-attempt:
            type: string
            minLength: 1
          ce-partitionkey:
            type: string
            minLength: 1
          ce-sequence:
            type: string
            minLength: 1
      payload:
        $ref: "#/components/schemas/step"
    dev.capfn.alert.resolved.step:
      name: dev.capfn.alert.resolved.step
      title: "An alert that asked for remediation has ended: work for alert-resolve, machine-remediate, machine-remediate-incus, node-remediate, node-remediate-incus"
      contentType: application/json
      headers:
        type: object
        required:
          - ce-specversion
          - ce-type
          - ce-id
          - ce-source
          - ce-subject
          - ce-causationid
          - ce-function
          - ce-attempt
          - ce-partitionkey
          - ce-sequence
        properties:
          ce-specversion:
            type: string
            const: "1.0"
          ce-type:
            type: string
            const: dev.capfn.alert.resolved
          ce-time:
            type: string
            format: date-time
          ce-id:
            type: string
            minLength: 1
          ce-source:
            type: string
            minLength: 1
          ce-subject:
            type: string
            minLength: 1
          ce-causationid:
            type: string
            minLength: 1
          ce-function:
            type: string
            minLength: 1
          ce-attempt:
            type: string
            minLength: 1
          ce-partitionkey:
            type: string
            minLength: 1
          ce-sequence:
            type: string
            minLength: 1
      payload:
        $ref: "#/components/schemas/step"
    dev.capfn.step.due.step:
      name: dev.capfn.step.due.step
      title: "A time a function asked for has come: work for every function"
      contentType: application/json
      headers:
        type: object
        required:
          - ce-specversion
          - ce-type
          - ce-id
          - ce-source
          - ce-subject
          - ce-causationid
          - ce-function
          - ce-attempt
          - ce-partitionkey
          - ce-sequence
        properties:
          ce-specversion:
            type: string
            const: "1.0"
          ce-type:
            type: string
            const: dev.capfn.step.due
          ce-time:
            type: string
            format: date-time
          ce-id:
            type: string
            minLength: 1
          ce-source:
            type: string
            minLength: 1
          ce-subject:
            type: string
            minLength: 1
          ce-causationid:
            type: string
            minLength: 1
          ce-function:
            type: string
            minLength: 1
          ce-attempt:
            type: string
            minLength: 1
          ce-partitionkey:
            type: string
            minLength: 1
          ce-sequence:
            type: string
            minLength: 1
      payload:
        $ref: "#/components/schemas/step"
    dev.capfn.step.swept.step:
      name: dev.capfn.step.swept.step
      title: "The regular sweep checked the object again: work for every function"
      contentType: application/json
      headers:
        type: object
        required:
          - ce-specversion
          - ce-type
          - ce-id
          - ce-source
          - ce-subject
          - ce-causationid
          - ce-function
          - ce-attempt
          - ce-partitionkey
          - ce-sequence
        properties:
          ce-specversion:
            type: string
            const: "1.0"
          ce-type:
            type: string
            const: dev.capfn.step.swept
          ce-time:
            type: string
            format: date-time
          ce-id:
            type: string
            minLength: 1
          ce-source:
            type: string
            minLength: 1
          ce-subject:
            type: string
            minLength: 1
          ce-causationid:
            type: string
            minLength: 1
          ce-function:
            type: string
            minLength: 1
          ce-attempt:
            type: string
            minLength: 1
          ce-partitionkey:
            type: string
            minLength: 1
          ce-sequence:
            type: string
            minLength: 1
      payload:
        $ref: "#/components/schemas/step"
    dev.capfn.hub.started.step:
      name: dev.capfn.hub.started.step
      title: "The hub started and has checked everything once: work for every function"
      contentType: application/json
      headers:
        type: object
        required:
          - ce-specversion
          - ce-type
          - ce-id
          - ce-source
          - ce-subject
          - ce-causationid
          - ce-function
          - ce-attempt
          - ce-partitionkey
          - ce-sequence
        properties:
          ce-specversion:
            type: string
            const: "1.0"
          ce-type:
            type: string
            const: dev.capfn.hub.started
          ce-time:
            type: string
            format: date-time
          ce-id:
            type: string
            minLength: 1
          ce-source:
            type: string
            minLength: 1
          ce-subject:
            type: string
            minLength: 1
          ce-causationid:
            type: string
            minLength: 1
          ce-function:
            type: string
            minLength: 1
          ce-attempt:
            type: string
            minLength: 1
          ce-partitionkey:
            type: string
            minLength: 1
          ce-sequence:
            type: string
            minLength: 1
      payload:
        $ref: "#/components/schemas/step"
    alertmanagerWebhook:
      name: alertmanagerWebhook
      title: Alertmanager webhook, version 4
      contentType: application/json
      payload:
        $ref: "#/components/schemas/alertmanagerWebhook"
  schemas:
    alertmanagerWebhook:
      type: object
      properties:
        version:
          type: string
          const: "4"
          description: Version of the message.
        status:
          type: string
          enum:
            - firing
            - resolved
          description: firing if any alert fires.
        receiver:
          type: string
          description: Receiver of the route that sent it.
        groupKey:
          type: string
          description: Names the group of alerts; not an alert's identity.
        truncatedAlerts:
          type: number
          description: How many alerts `max_alerts` cut off.
        alerts:
          type: array
          maxItems: 40000
          items:
            $ref: "#/components/schemas/alert"
      required:
        - version
        - alerts
      additionalProperties: {}
    alert:
      type: object
      properties:
        status:
          type: string
          enum:
            - firing
            - resolved
          description: Whether it fires.
        labels:
          type: object
          properties:
            alertname:
              type: string
              minLength: 1
              maxLength: 253
              description: Name of the alert.
          required:
            - alertname
          additionalProperties:
            type: string
          description: Labels of the alert; by them the machine is found.
        startsAt:
          type: string
          format: date-time
          description: When it began to fire, RFC 3339.
        endsAt:
          type: string
          description: When it ended, RFC 3339; of a firing alert it means nothing.
        fingerprint:
          type: string
          pattern: ^[0-9a-f]{1,64}$
          description: Hash of the labels.
      required:
        - status
        - labels
        - startsAt
        - fingerprint
      additionalProperties: {}
    step:
      anyOf:
        - type: object
          properties:
            object: {}
            related:
              type: object
              propertyNames:
                type: string
              additionalProperties: {}
            unknown:
              type: array
              items:
                type: string
            wait:
              type: string
              enum:
                - fulfilled
                - timedOut
                - superseded
            cause:
              type: object
              properties:
                id:
                  type: string
                type: {}
                source:
                  type: string
                time:
                  type: string
              required:
                - id
                - type
                - source
                - time
          required:
            - object
            - related
            - unknown
        - type: object
          properties:
            items:
              type: array
              items:
                type: object
                properties:
                  object: {}
                  related:
                    type: object
                    propertyNames:
                      type: string
                    additionalProperties: {}
                  unknown:
                    type: array
                    items:
                      type: string
                  wait:
                    type: string
                    enum:
                      - fulfilled
                      - timedOut
                      - superseded
                  cause:
                    type: object
                    properties:
                      id:
                        type: string
                      type: {}
                      source:
                        type: string
                      time:
                        type: string
                    required:
                      - id
                      - type
                      - source
                      - time
                required:
                  - object
                  - related
                  - unknown
          required:
            - items
  securitySchemes:
    bearer:
      type: http
      scheme: bearer
      description: The token of a sender of the ingress.
    clientCertificate:
      type: X509
      description: The client certificate of a sender of the ingress.
