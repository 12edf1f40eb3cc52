// Files that lockd and lockctl read: PEM, and what lockctl keeps between commands.
#include <cstdlib>

#include "cli/lockctl/cluster/dev_cluster.hpp"
#include "cli/lockctl/cluster/user_cache.hpp"
#include "net/pki/certificate.hpp"
#include "tests/fuzz/targets.hpp"

namespace fuzz {
namespace {

bool pem(std::string_view bytes) {
  const auto file = pki::read_pem_file(write_scratch_file("file.pem", bytes));
  if (!file) return false;
  const auto certificates = pki::describe(file.value());
  if (!certificates) return false;
  CHECK(!certificates->empty());
  (void)pki::is_key_of(file.value(), file.value());
  return true;
}

std::string pem_of_bytes(std::size_t bytes) {
  return padded(read_file(LOCKD_SOURCE_DIR "/tests/fuzz/corpus/pem/server"), 'x', "\n", bytes);
}

bool dev_cluster(std::string_view bytes) {
  write_scratch_file("cluster.json", bytes);
  return lockctl::load_dev_cluster(scratch_folder()).ok();
}

Inputs dev_cluster_samples() {
  return {
      R"({"name":"n","begun":true,"last_node":2,"servers":[{"node":1,"endpoint":"a:1","pid":0,"started":0,)"
      R"("joined":false,"name":"node1","http":"a:2","redis":"a:3"}]})",
      R"({"name":"n","settings":{"relay":true,"tls":false,"lockd":"/l","flags":["-v"],"directory":"."},)"
      R"("servers":[{"node":1,"endpoint":"a:1","pid":0,"started":0,"direct":{"endpoint":"a:2"},)"
      R"("named":{"w":{"endpoint":"a:3"}}}],"faults":[{"kind":2,"targets":["w"],"others":[],"direction":0,)"
      R"("delay_ns":2,"jitter_ns":1,"resumes_at_ns":0,"ends_at_ns":9}]})"};
}

bool user_cache(std::string_view bytes) {
  ::setenv("XDG_CACHE_HOME", scratch_folder().c_str(), 1);
  write_scratch_file("lockd/leaders", bytes);
  write_scratch_file("lockd/ranges", bytes);
  const std::vector<std::string> servers = {"a:1", "b:2"};
  const auto leader = lockctl::last_leader(servers);
  CHECK(leader.empty() || leader == servers[0] || leader == servers[1]);
  return !lockctl::last_locations(servers).empty();
}

const Registration kFileTargets({
    {.name = "pem", .run = pem, .limits = {{"bytes", pki::kPemBytesMax, pem_of_bytes}}, .cost = 40},
    {.name = "dev_cluster", .run = dev_cluster, .samples = dev_cluster_samples, .cost = 20},
    {.name = "user_cache",
     .run = user_cache,
     .samples = [] { return Inputs{"b:2\na:1,YQ==,bQ==\nc:3,,\n"}; },
     .cost = 40},
});

}  // namespace
}  // namespace fuzz
