module etcdkit/tools/kubernetes

go 1.24
