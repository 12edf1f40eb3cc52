// Tracks what each member announces, and changes what needs the consent of all members: the level of the log
// and the name of the cluster.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "core/node/step/context.hpp"

namespace node {

class Levels {
 public:
  explicit Levels(Context& context) : context_(context) {}

  void on_announced(const Announced& announced);
  // The first group decides for the cluster, because every server is its member. Any other group follows
  // `first_group_level`: by its own members it could pass a level that another server holds down, or be
  // placed on a server that cannot read its log.
  void raise_if_possible(base::Level first_group_level);
  // Stores the name with which every member is configured.
  void adopt_name_if_agreed();
  // Returns the stored name, or else the one with which every member is configured, or an empty text. So a
  // cluster has a name even while it cannot store one.
  std::string cluster_name() const;

  // Returns nullptr if the peer is not connected.
  const Announcement* announcement_of(NodeId peer) const;
  // Returns the URL that each member has announced last, also if it is no longer connected.
  std::vector<std::string> consoles() const;
  // Returns the highest level that all members support, or 0 if one is not connected.
  base::Level common_level() const;
  // Returns the members that forbid an automatic raise.
  std::vector<NodeId> held_by() const;
  // Describes the peers that prevent a higher level. The text is empty if this program supports none.
  std::string describe_blockers() const;

 private:
  bool is_name_agreed() const;

  Context& context_;
  std::map<NodeId, Announcement> announcements_;
  std::map<NodeId, std::string> consoles_;
};

}  // namespace node
