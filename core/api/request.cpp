#include "core/api/request.hpp"

#include "core/api/event.hpp"
#include "core/base/overload.hpp"

namespace lock {

Traits traits_of(const Operation& operation) {
  return base::visit([]<class T>(const T&) { return T::kTraits; }, operation);
}

Traits traits_of(const Command& command) {
  return base::visit(base::Overload{[](const Sequenced& sequenced) {
                                      Traits traits = traits_of(sequenced.operation);
                                      traits.is_of_session = true;
                                      return traits;
                                    },
                                    []<class T>(const T&) { return T::kTraits; }},
                     command);
}

Traits traits_of(const Query& query) {
  return base::visit([]<class T>(const T&) { return T::kTraits; }, query);
}

Traits traits_of(const Request& request) {
  if (const auto* command = base::get_if<Command>(&request)) return traits_of(*command);
  if (const auto* query = base::get_if<Query>(&request)) return traits_of(*query);
  return base::visit([]<class T>(const T&) { return T::kTraits; }, base::get<Admin>(request));
}

SessionId session_in(const Request& request) {
  const auto* command = base::get_if<Command>(&request);
  if (command == nullptr) return {};
  return base::visit(
      [](const auto& one) {
        if constexpr (requires { one.session; })
          return one.session;
        else if constexpr (requires { one.parent; })
          return one.parent;
        else
          return SessionId();
      },
      *command);
}

bool is_group_operation(const Request& request) {
  const auto* transfer = admin_in<TransferLeadership>(request);
  return admin_in<MoveNames>(request) != nullptr || (transfer != nullptr && transfer->group);
}

}  // namespace lock

// The copy, move, destructor and comparison of the large variants are compiled once.
template struct base::VariantOperations<lock::Operation>;
template struct base::VariantOperations<lock::Command>;
template struct base::VariantOperations<lock::Query>;
template struct base::VariantOperations<lock::Request>;
template struct base::VariantOperations<lock::Reply>;
template struct base::VariantOperations<lock::Admin>;
template struct base::VariantOperations<lock::Event>;
template struct base::VariantOperations<lock::PolicyChange>;
