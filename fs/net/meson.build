# The client of etcd. Only `cluster=` needs it.
nghttp2 = dependency('libnghttp2', required: static, static: static)
net_sources = files('absent.c')
net_needs = [core]
if nghttp2.found()
  net_sources = files(
    'address.c', 'calls.c', 'client.c', 'failure.c', 'grpc.c', 'identity.c', 'login.c', 'member.c', 'renewal.c',
    'schema.c', 'tls.c', 'transport.c', 'trust.c', 'view.c',
  )
  net_needs += [nghttp2, dependency('libssl', static: static), dependency('threads')]
endif
net = declare_dependency(link_with: static_library('net', net_sources, dependencies: net_needs), dependencies: net_needs)
