#include "tools/programs/compose/images.hpp"

#include <unistd.h>

#include <algorithm>
#include <array>

#include "tools/host/os/home.hpp"
#include "tools/programs/rootfs/layout.hpp"

namespace sim::servers::compose {

namespace {

// Only official images. Others, such as Bitnami's, have other variables, which would be ignored.
constexpr std::array<Image, 6> kImages{{
    {"redis", "redis", "redis-server", "/data", "redis-server", "redis-server"},
    {"postgres", "postgres", "postgres", "", "/usr/lib/postgresql", "postgresql", "SIGINT", true},
    {"etcd", "quay.io/coreos/etcd gcr.io/etcd-development/etcd registry.k8s.io/etcd", "etcd", "", "etcd", "etcd-server"},
    {"nats", "nats", "--http_port 8222", "", "nats-server", "nats-server"},
    {"zookeeper", "zookeeper", "zkServer.sh start-foreground", "", "/usr/share/java/zookeeper.jar", "zookeeper"},
    {"memcached", "memcached", "memcached", "", "memcached", "memcached"},
}};

std::string repository_of(std::string reference) {
  reference = reference.substr(0, reference.find('@'));
  reference = reference.substr(0, reference.find(':', reference.rfind('/') + 1));
  for (const std::string_view usual : {"docker.io/", "library/"}) {
    if (reference.starts_with(usual)) reference.erase(0, usual.size());
  }
  return reference;
}

}  // namespace

std::string Image::script() const { return cli::home_folder() / "lib/faultline/images" / (std::string(name) + ".sh"); }

const Image* known_image(const std::string& reference) {
  const std::string wanted = " " + repository_of(reference) + " ";
  const auto* found = std::ranges::find_if(
      kImages, [&](const Image& image) { return (" " + std::string(image.repositories) + " ").find(wanted) != std::string::npos; });
  return found == kImages.end() ? nullptr : found;
}

bool is_installed(std::string_view program) {
  const std::string name(program);
  if (name.starts_with('/')) return access(name.c_str(), F_OK) == 0;
  const std::string ending = "/" + name;
  return std::ranges::any_of(rootfs::kProgramFolders,
                             [&](const char* folder) { return access((folder + ending).c_str(), X_OK) == 0; });
}

}  // namespace sim::servers::compose
