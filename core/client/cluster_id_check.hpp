// Which cluster do a client's endpoints mean? Where some of them are another's, such as a server that was
// bootstrapped alone by mistake, both grant the same locks.
//
// A cluster is the one that is meant where more than half of the endpoints belong to it: no other has as
// many. Whichever server is reached first, the same is meant. The server that was reached tells its members.
// So a list of them costs nothing; of one that has other names for them, or that is out of date, the
// endpoints have to be asked.
//
// One server that answers alone may be what is left of a cluster, or one that was bootstrapped by mistake
// while the cluster is out of reach. The latter has never had another member.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/base/id.hpp"

namespace client {

struct Affiliation {
  std::string endpoint;
  base::ClusterId cluster;  // 0: it has told none
  bool operator==(const Affiliation&) const = default;
};

// One line: the clusters, their endpoints, and what to do. Nothing where there is one cluster at most.
std::optional<std::string> describe_mismatch(const std::vector<Affiliation>& servers);

class ClusterIdCheck {
 public:
  // What the server that was reached has told.
  struct Reached {
    std::string endpoint;
    base::ClusterId cluster;
    std::vector<std::string> members;
    bool is_lone = false;  // has never had another member
  };
  // `former`: the cluster that the client has spoken to before; 0: none. As long as any endpoint belongs to
  // it, no other takes its place.
  ClusterIdCheck(const std::vector<std::string>& endpoints, const Reached& reached, base::ClusterId former);

  // Those that have to tell their cluster; none where it is decided.
  std::vector<std::string> unasked() const;
  void add(const Affiliation& answer);

  // `elsewhere`: another cluster is meant than that of the server that was reached. `mixture`: none is.
  enum class Verdict { open, one_cluster, elsewhere, mixture };
  Verdict verdict() const;
  // Of a mixture.
  std::string why() const;

 private:
  base::ClusterId cluster_;
  base::ClusterId former_;
  bool is_lone_;
  std::map<std::string, std::optional<base::ClusterId>> clusters_;  // by endpoint; nothing: not known yet
};

}  // namespace client
