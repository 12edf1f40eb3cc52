// Selects the parts of a run that fit into its picture.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "sim/explain/examine.hpp"

namespace raftsim {

class Selection {
 public:
  using Operations = std::vector<const check::Operation*>;
  using Messages = std::vector<const sim::RecordedMessage*>;
  using Roles = std::map<sim::Place, std::vector<const sim::ServerState*>>;

  // `run` must outlive this object.
  explicit Selection(const sim::Examined& run);

  sim::Time from() const { return from_; }
  sim::Time to() const { return to_; }
  const std::vector<sim::Place>& clients() const { return clients_; }
  const Operations& operations() const { return operations_; }  // sorted by time
  const Messages& messages() const { return messages_; }
  const Roles& roles() const { return roles_; }  // each server's role changes, by time
  // Returns whether the hold is on the violated name and within the drawn period.
  bool has(const sim::RecordedHold& hold) const;
  // The violated name may have only a record and no holds.
  bool has_holds() const;

  bool is_in_conflict(const check::Operation& operation) const;
  std::optional<sim::Place> client_of(const check::Operation& operation) const;

 private:
  void choose_clients();
  void choose_operations();
  void choose_messages();
  void choose_roles();

  const sim::Examined& run_;
  sim::Time from_;
  sim::Time to_;
  std::vector<sim::Place> clients_;
  Operations operations_;
  Messages messages_;
  Roles roles_;
};

// Returns the clients that the violation concerns. One may occur several times.
std::vector<sim::Place> involved_clients(const sim::Examined& run);

// Returns when the servers ended the hold, or nullopt if they have not.
std::optional<sim::Time> end_on_servers(const sim::RunRecord& record, const sim::RecordedHold& hold);
// Returns the work of command lines by its beginnings. Work that outlasts its hold is split there, and its
// second part has the token 0, like all work without the lock.
std::vector<sim::RecordedHold> work_by_hold(const sim::RunRecord& record);

// Returns the relevance of a message to a failure, from 3 for votes to 0 for heartbeats.
int weight(const sim::RecordedMessage& message);

}  // namespace raftsim
