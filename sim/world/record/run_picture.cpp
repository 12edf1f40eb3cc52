#include "sim/world/record/run_picture.hpp"

#include "core/base/overload.hpp"
#include "core/client/fit.hpp"

namespace sim {

namespace {

// These are the rows of a server. A client has only the first and the last.
enum PictureRow : std::uint32_t { kRoleRow, kPhaseRow, kTroubleRow, kWriteRow, kHoldRow };

std::string text_between(const std::string& name, std::string_view from, std::string_view to) {
  const auto begin = name.find(from);
  if (begin == std::string::npos) return "";
  const auto start = begin + from.size();
  return name.substr(start, to.empty() ? std::string::npos : name.find(to, start) - start);
}

std::string label_of(const client::Question& question) {
  return base::visit(base::Overload{[](const lock::Operation& operation) {
                                      std::string text = lock::name_of(operation);
                                      for (const auto& name : client::names_of(operation)) text += " " + name;
                                      return text;
                                    },
                                    [](const lock::Query&) { return std::string("query"); },
                                    [](const client::CloseSession&) { return std::string("close session"); },
                                    [](const client::RenewSession&) { return std::string("renew session"); },
                                    [](const lock::Admin&) { return std::string("admin"); }},
                     question);
}

// Group 0 shows the faults and the commit index.
std::uint32_t group_of(Place place) {
  return place + 1;
}

}  // namespace

RunPicture::RunPicture(std::ostream& out, const WorldView& world) : picture_(out), world_(world) {
  picture_.name_group(0, "cluster");
  for (Place place = 0; place < world_.machines(); ++place) {
    const auto group = group_of(place);
    picture_.name_group(group, Faults::name_of(place, world_.machines()));
    picture_.name_row(group, kRoleRow, "role");
    picture_.name_row(group, kPhaseRow, "activity");
    picture_.name_row(group, kTroubleRow, "faults");
    picture_.name_row(group, kWriteRow, "writes");
  }
  for (const auto& agent : world_.deployment.clients.agents()) {
    const auto group = group_of(agent->place());
    const bool client = world_.deployment.clients.is_server_or_workload(agent->place());
    picture_.name_group(group, client ? Faults::name_of(agent->place(), world_.machines()) : "operator");
    picture_.name_row(group, kRoleRow, "process");
    picture_.name_row(group, kHoldRow, "holds");
  }
  draw(kNobody);
}

void RunPicture::draw_server(const Server& server) {
  const auto now = world_.queue.now();
  const auto group = group_of(server.place());
  const auto show = [&](PictureRow row, const std::string& what) { picture_.show(now, group, row, what); };
  if (!server.id() || !server.is_up()) {
    show(kRoleRow, server.id() ? "down" : "");
    for (const auto row : {kPhaseRow, kTroubleRow, kWriteRow}) show(row, "");
    return;
  }
  const auto& raft = server.node().raft();
  const auto state = world_.watch.state_of(server);
  const auto name = name_of(
      pack(part_of(state), phases_of(state), touches_of(state) & ~std::uint32_t{touch::lossy_network}));
  show(kRoleRow, std::string(name_of(part_of(state))) + ", term " + std::to_string(raft.term().value));
  show(kPhaseRow, text_between(name, ": ", "; "));
  show(kTroubleRow, text_between(name, "; ", ""));
  show(kWriteRow, raft.writes_under_way() > 0 ? "writing to disk" : "");
}

void RunPicture::draw_client(const Agent& agent) {
  const auto group = group_of(agent.place());
  const bool stopped = world_.deployment.pauses.is_paused(agent.place());
  picture_.show(world_.queue.now(), group, kRoleRow, !agent.is_up() ? "down" : stopped ? "paused" : "");
  std::string held;
  for (const auto& name : agent.held_names()) held += (held.empty() ? "" : ", ") + name;
  picture_.show(world_.queue.now(), group, kHoldRow, held);
}

void RunPicture::draw_operations() {
  const auto now = world_.queue.now();
  const auto& open = world_.deployment.history.open_operations();
  std::erase_if(operations_, [&](const auto& drawn) {
    if (open.contains(drawn.first)) return false;
    picture_.end(now, drawn.second, "operation", drawn.first);
    return true;
  });
  for (auto at = open.upper_bound(last_operation_); at != open.end(); ++at) {
    const auto& [number, recorded] = *at;
    last_operation_ = number;
    for (const auto& agent : world_.deployment.clients.agents()) {
      if (agent->name() != world_.deployment.history.name_of(recorded.client)) continue;
      const auto group = group_of(agent->place());
      picture_.begin(now, group, "operation", number, label_of(recorded.question));
      operations_[number] = group;
    }
  }
}

void RunPicture::draw_faults() {
  const auto now = world_.queue.now();
  const auto in_force = world_.faults.in_force();
  for (const auto& [number, label] : in_force) {
    if (faults_.insert(number).second) picture_.begin(now, 0, "fault", number, label);
  }
  std::erase_if(faults_, [&](std::uint64_t number) {
    if (in_force.contains(number)) return false;
    picture_.end(now, 0, "fault", number);
    return true;
  });
}

void RunPicture::draw(Place actor) {
  if (actor == kNobody) {
    draw_faults();
    for (const auto& server : world_.deployment.servers) draw_server(*server);
    for (const auto& agent : world_.deployment.clients.agents()) draw_client(*agent);
  } else if (actor < world_.machines()) {
    draw_server(world_.deployment.servers.at(actor));
  } else {
    draw_client(world_.deployment.clients.at(actor));
  }
  draw_operations();
  if (committed_ == world_.deployment.membership.committed()) return;
  committed_ = world_.deployment.membership.committed();
  picture_.level(world_.queue.now(), 0, "committed", committed_.value);
}

bool RunPicture::finish(const std::optional<Violation>& violation, Location location) {
  if (violation) {
    const auto what = "violates " + violation->check + ": " + violation->what;
    picture_.mark(location.at, 0, 0, what);
    if (location.place != kNobody) picture_.mark(location.at, group_of(location.place), kRoleRow, what);
  }
  picture_.close(world_.queue.now());
  return picture_.is_cut_short();
}

}  // namespace sim
