# The image under containerd, and the manifests on a kubelet.
in_containers = {'suite': ['mount', 'once', 'extra', 'release'], 'timeout': limit, 'depends': on_mount['depends'], 'priority': 2}
test('image', bash, args: files('image.sh'), env: in_build, kwargs: in_containers)
foreach mode : ['single', 'cluster']
  test('kubernetes-' + mode, bash, args: files('kubernetes.sh'), env: in_build + ['LOKT_NODE=' + mode], kwargs: in_containers)
endforeach
test('kubernetes-overlay', bash, args: files('overlay.sh'), env: in_build, kwargs: in_containers)
test('node-script', bash, args: files('node-script.sh'), env: in_build, kwargs: in_containers)
# It runs alone, since the tests inside it share the machine's ports, but cannot see which ones other tests have reserved.
test('container-trying', bash, args: files('trying.sh'), env: in_build, is_parallel: false,
  kwargs: in_containers + {'timeout': 2500, 'priority': -1})
