#include "sim/real/client_processes.hpp"

#include <algorithm>
#include <array>
#include <boost/asio/io_context.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <filesystem>
#include <sstream>
#include <unistd.h>
#include <utility>

#include "core/base/duration.hpp"
#include "core/base/parse_integer.hpp"
#include "core/schedule/named_period.hpp"
#include "net/relay/socket_owners.hpp"
#include "sim/real/marked_processes.hpp"

namespace real {
namespace {

// Its arguments are the seconds that the work takes, and its exit code.
constexpr const char* kWorkScript = R"(report() { echo "$RAFTSIM_CALL $*" >"$RAFTSIM_REPORTS"; }
stop() { trap '' TERM; report stopped; kill $! 2>/dev/null; exit 143; }
trap stop TERM
report start "$LOCKD_TOKEN" "${LOCKD_ATTEMPT:-0}" "${LOCKD_PERIOD:--}" "$LOCKD_LOCK"
sleep "$1" & wait $! || stop
trap '' TERM
report finished
exit "$2")";

std::string decimal_seconds(sim::Duration time) {
  const auto micros = std::chrono::ceil<std::chrono::microseconds>(time).count();
  return std::to_string(micros / 1'000'000) + "." + std::to_string(1'000'000 + micros % 1'000'000).substr(1);
}

std::vector<std::string> read_names(std::istream& fields, const sim::ScriptCall& call) {
  std::vector<std::string> names;
  fields >> std::ws;
  for (std::string name; std::getline(fields, name, ',');) names.push_back(call.settings.full_name(name));
  return names;
}

}  // namespace

struct ClientProcesses::Fifo : boost::asio::posix::stream_descriptor {
  using basic_stream_descriptor::basic_stream_descriptor;
};

ClientProcesses::ClientProcesses(boost::asio::io_context& io, sim::RunContext& run, const Network& network,
                                 const CallRecords& records, std::string lockctl, std::string folder,
                                 std::function<Time()> now)
    : io_(io),
      run_(run),
      records_(records),
      lockctl_(std::move(lockctl)),
      folder_(std::move(folder)),
      endpoints_(network.endpoints(run.scenario.machines())),
      now_(std::move(now)),
      reports_(std::make_unique<Fifo>(io)) {
  reports_->assign(open_new_fifo(folder_ + "/reports"));
  await_reports();
}

ClientProcesses::~ClientProcesses() {
  crash_all();
  ::unlink((folder_ + "/reports").c_str());
}

std::string ClientProcesses::home_of(Place place) const {
  return folder_ + "/client" + std::to_string(place - run_.scenario.machines() + 1);
}

std::vector<std::string> ClientProcesses::command_of(Place place,
                                                     const sim::ScriptShell::Request& request) const {
  const auto& call = request.call;
  auto words = call.arguments;
  if (!call.token_variable.empty() && request.token)
    words.at(call.token_argument) += std::to_string(request.token.value);
  const auto* file = base::get_if<holder::FlockArguments>(&call.call);
  if (file != nullptr) {
    // Each machine has its own file, and a scenario touches none outside of the run's directory.
    *std::find(words.rbegin(), words.rend(), file->file) =
        home_of(place) + "/lock" + std::to_string(std::hash<std::string>()(file->name));
    words.insert(std::ranges::find(words, "flock") + 1, {"--name", file->name});
  }
  if (file != nullptr || call.locked_command() != nullptr) {
    if (file == nullptr && std::ranges::count(words, "--") == 0) words.emplace_back("--");
    words.insert(words.end(), {"/bin/sh", "-c", kWorkScript, "work", decimal_seconds(call.work.takes),
                               std::to_string(call.work.code)});
  }
  words.insert(words.begin(), lockctl_);
  return words;
}

std::map<std::string, std::string> ClientProcesses::variables_of(Place place) const {
  const auto home = home_of(place);
  std::map<std::string, std::string> variables{{"LOCKD_ENDPOINTS", endpoints_},
                                               {"LOCKCTL_CONFIG", "none"},
                                               {"LOCKD_HISTORY", records_.file_of(place)},
                                               {"TZ", alignment_.zone},
                                               {kMachineVariable, home},
                                               {"SKEWED_CLOCK_FILE", home + ".clock"},
                                               {"RAFTSIM_REPORTS", folder_ + "/reports"}};
  for (const char* name :
       {"HOME", "XDG_CACHE_HOME", "XDG_CONFIG_HOME", "XDG_STATE_HOME", "XDG_RUNTIME_DIR", "TMPDIR"})
    variables[name] = home;
  return variables;
}

// `acquire` prints its token, and then its names if it has chosen them.
void ClientProcesses::Call::on_output(const std::string& line) {
  std::istringstream fields(line);
  if (!script.is_acquire() || !(fields >> grant.token.value)) return;
  grant.names = read_names(fields, script);
  if (grant.names.empty()) grant.names = script.names();
}

class ClientProcesses::Shell : public sim::ScriptShell {
 public:
  Shell(ClientProcesses& owner, sim::Agent& agent, bool has_process)
      : owner_(owner), agent_(std::make_shared<sim::Agent*>(&agent)), place_(agent.place()) {
    if (!has_process) return;
    const ShellProcess::Handlers handlers{[this](const std::string& line) { on_output(line); },
                                          [this](int code) { on_call_end(code); },
                                          [this](int code) { on_end(code); }};
    process_.emplace(owner.io_, owner.folder_ + "/script" + std::to_string(++owner.last_shell_),
                     owner.variables_of(place_), log(), handlers);
  }

  base::Task<Result> call(const Request& request, sim::CallObserver& observer) override {
    auto& agent = **agent_;
    const auto running = std::make_shared<Call>(Call{agent, request.call, observer});
    running_ = owner_.calls_[++owner_.last_call_] = running;
    start(*running, request);
    co_await agent.until_true(running->is_over);
    Result result{running->code.value()};
    if (result.code == 0) result.grant = running->grant;
    co_return result;
  }

  std::optional<Stop> stop() override { return end_; }

  sim::Task exit(int code) override {
    if (!process_ || end_) co_return;
    process_->exit(code);
    sim::Agent::Until ended;
    ended.condition = [this] { return end_.has_value(); };
    co_await (*agent_)->until(ended);
  }

 private:
  std::string log() const { return owner_.home_of(place_) + ".log"; }

  void start(Call& call, const Request& request) {
    auto words = owner_.command_of(place_, request);
    std::map<std::string, std::string> variables{{"RAFTSIM_CALL", std::to_string(owner_.last_call_)}};
    if (process_) {
      // The first word is the program.
      if (const auto at = request.call.pid_argument) words.at(*at + 1) += std::to_string(process_->pid());
      return process_->run(words, variables);
    }
    variables.merge(owner_.variables_of(place_));
    const Process::Handlers handlers{[this](const std::string& line) { on_output(line); },
                                     [this](const Exit& exit) { on_call_end(exit.shell_code()); }};
    call.process = std::make_unique<Process>(owner_.io_, words, variables, log(), handlers);
  }

  void on_output(const std::string& line) {
    if (const auto call = running_.lock()) call->on_output(line);
  }

  void on_call_end(int code) {
    if (const auto call = running_.lock(); call && !call->code) call->code = code;
    owner_.announce_news();
  }

  void on_end(int code) {
    end_ = Stop{code, owner_.now_()};
    owner_.ended_shells_.emplace_back(agent_);
    on_call_end(code);
  }

  ClientProcesses& owner_;
  std::shared_ptr<sim::Agent*> agent_;
  Place place_;
  std::optional<ShellProcess> process_;
  std::weak_ptr<Call> running_;
  std::optional<Stop> end_;
};

std::unique_ptr<sim::ScriptShell> ClientProcesses::start_shell(sim::Agent& agent, const sim::Script& script) {
  if (used_.insert(agent.place()).second) std::filesystem::create_directories(home_of(agent.place()));
  set_wall_offset(agent.place(), agent.clock().wall_offset());
  return std::make_unique<Shell>(*this, agent, script.needs_shell());
}

// The event brings the queue's time up to date.
void ClientProcesses::announce_news() {
  run_.queue.push(now_(), {.kind = sim::EventKind::client_wake});
}

void ClientProcesses::await_reports() {
  if (std::exchange(is_awaiting_, true)) return;
  reports_->async_wait(boost::asio::posix::stream_descriptor::wait_read,
                       [this](const boost::system::error_code& error) {
                         if (error) return;
                         is_awaiting_ = false;
                         announce_news();
                       });
}

void ClientProcesses::handle_news() {
  std::array<char, 4096> chunk{};
  for (ssize_t size = 0; (size = ::read(reports_->native_handle(), chunk.data(), chunk.size())) > 0;)
    unread_.append(chunk.data(), static_cast<std::size_t>(size));
  for (std::size_t end = 0; (end = unread_.find('\n')) != std::string::npos; unread_.erase(0, end + 1))
    on_report(unread_.substr(0, end));
  await_reports();
  std::erase_if(calls_, [](const auto& entry) { return entry.second.expired(); });
  for (const auto& [number, weak] : calls_) {
    const auto its = weak.lock();
    if (!its->code || std::exchange(its->is_over, true)) continue;
    its->agent.wake();
  }
  for (const auto& weak : std::exchange(ended_shells_, {})) {
    if (const auto agent = weak.lock()) (*agent)->wake();
  }
}

void ClientProcesses::on_report(const std::string& line) {
  std::istringstream fields(line);
  std::uint64_t number = 0;
  std::string event;
  fields >> number >> event;
  const auto its = calls_.contains(number) ? calls_.at(number).lock() : nullptr;
  if (!its) return;
  its->observer.on_work_end(event != "finished", run_.queue.now());
  run_.log(its->agent.name() + "  work: " + event);
  if (event == "start") on_work_start(*its, fields);
}

void ClientProcesses::on_work_start(Call& call, std::istream& fields) {
  sim::CallObserver::Start start;
  std::string period;
  fields >> start.token.value >> start.attempt >> period;
  start.names = read_names(fields, call.script);
  if (const auto named =
          client::named_period(client::Schedule::parse("1s", client::utc_zone()).value(), period))
    start.period = (named->begins - alignment_.shift) * 1000;
  run_.count("commands_run");
  call.observer.on_work_start(start, run_.queue.now());
}

std::optional<Place> ClientProcesses::owner_of_socket(std::uint64_t inode) const {
  for (const auto& [number, weak] : calls_) {
    const auto its = weak.lock();
    if (its && its->process && !its->code &&
        std::ranges::count(net::sockets_of(its->process->pid()), inode) > 0)
      return its->agent.place();
  }
  const auto found =
      std::ranges::find_if(used_, [&](Place place) { return has_socket(home_of(place), inode); });
  return found == used_.end() ? std::nullopt : std::optional(*found);
}

void ClientProcesses::crash(Place place) {
  if (used_.contains(place)) kill_marked(home_of(place));
}

void ClientProcesses::crash_all() {
  for (const auto place : used_) crash(place);
}

void ClientProcesses::set_wall_offset(Place place, sim::Duration offset) {
  clocks_.try_emplace(place, home_of(place) + ".clock").first->second.set_wall_offset(offset);
}

void ClientProcesses::set_paused(Place place, bool is_paused) {
  if (used_.contains(place)) is_paused ? void(stop_marked(home_of(place))) : continue_marked(home_of(place));
}

}  // namespace real
