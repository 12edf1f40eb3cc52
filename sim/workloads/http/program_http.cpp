// This client uses the HTTP API: locks, records, keys, transactions, jobs, Terraform's locks and event
// streams. Half of its writes have an idempotency key.
#include <algorithm>

#include "sim/workloads/http/http_client.hpp"
#include "sim/workloads/http/http_scripts.hpp"
#include "sim/workloads/programs.hpp"

namespace sim {

namespace {

class HttpProgram : public Program {
 public:
  HttpProgram(const ProgramTuning& tuning, std::uint32_t number)
      : tuning_(tuning), own_("c" + std::to_string(number) + "-") {}

  Task run(Agent& agent) override {
    HttpClient http(agent);
    agent_ = &agent;
    http_ = &http;
    // Only the port has crashed, as far as a client with an idempotency key is concerned.
    if (interrupted_) co_await perform(interrupted_);
    while (!agent.winding_down()) {
      co_await round();
      const auto pause = tuning_.pace.next(agent);
      co_await agent.rest(pause);
    }
    const auto name = tuning_.name_of(0);
    co_await http.await_service(name);
  }

 private:
  using Query = std::map<std::string, std::string>;

  RandomStream& random() { return agent_->random(); }
  std::string unique_text() { return own_ + std::to_string(++last_unique_); }
  std::string own_name() { return tuning_.of + "/" + unique_text() + "."; }
  lock::Millis any_lease() {
    return std::chrono::duration_cast<lock::Millis>(Duration(tuning_.lease_ns.sample(random())));
  }
  static std::string in_ms(lock::Millis time) { return std::to_string(time.count()) + "ms"; }
  template <class Reply>
  static const Reply* reply_to(const HttpCallPtr& call) {
    const auto* reply = call->result ? base::get_if<lock::Reply>(&call->result->outcome) : nullptr;
    return reply ? base::get_if<Reply>(reply) : nullptr;
  }
  static bool has_succeeded(const HttpCallPtr& call) { return call->result && call->result->status == 200; }

  static HttpCallPtr plain(const char* method, std::string path, Query query = {}) {
    auto call = std::make_shared<HttpCall>();
    call->method = method;
    call->target = {std::move(path), std::move(query)};
    call->is_recorded = false;
    return call;
  }
  HttpCallPtr write(const char* method, const std::string& path, Query query, lock::Operation operation) {
    auto call = plain(method, path, std::move(query));
    call->request = std::move(operation);
    call->is_recorded = true;
    draw_key(*call);
    return call;
  }
  void draw_key(HttpCall& call) {
    if (random().chance(500'000)) call.session = session_;
    if (call.session) call.key = own_ + std::to_string(++keys_used_[call.method + call.target.path]);
  }
  static HttpCallPtr read(const std::string& name, bool is_recorded = true) {
    auto call = plain("GET", "/v1/locks/" + name);
    call->request = lock::Query(lock::GetStatus{name});
    call->is_recorded = is_recorded;
    return call;
  }
  static HttpCallPtr of_session(const char* method, lock::SessionId session) {
    return plain(method, "/v1/sessions/" + std::to_string(session.value));
  }

  Task perform(HttpCallPtr call) {
    if (call->session) interrupted_ = call;
    co_await http_->perform(call);
    interrupted_.reset();
    const auto code = call->result ? call->result->code : "";
    if (call->session == session_ && (code == "session_expired" || code == "session_full")) session_.reset();
  }
  Task work() {
    const Duration time(tuning_.hold_ns.sample(random()));
    co_await agent_->sleep(time);
  }

  Task round() {
    if (!session_) co_await open_session();
    const std::string what = pick(tuning_.mix, random());
    const auto name = tuning_.name_of(random().below(tuning_.keys));
    const lock::Token no_token;
    const std::function<void(HttpCall&)> with_key = [this](HttpCall& call) { draw_key(call); };
    if (what == "lock") co_await take_lock(name);
    if (what == "write") co_await write_record(name, no_token);
    if (what == "break") co_await break_hold(name);
    if (what == "add") co_await add();
    if (what == "key") co_await follow_script(*agent_, *http_, key_script(own_name(), random()), with_key);
    if (what == "clear") co_await follow_script(*agent_, *http_, record_script(own_name()), with_key);
    if (what == "once") co_await run_job();
    if (what == "terraform") co_await apply_terraform();
    if (what == "watch") co_await watch(name);
  }

  Task open_session() {
    const auto call = plain("POST", "/v1/sessions", {{"lease", in_ms(4 * any_lease())}});
    co_await perform(call);
    if (!has_succeeded(call)) co_return;
    session_ = call->result->session;
    keys_used_.clear();
  }

  Task take_lock(std::string name) {
    lock::Acquire acquire;
    acquire.locks = {{name}};
    acquire.detached = any_lease();
    acquire.wait = random().chance(700'000);
    acquire.note = unique_text();
    Query query = {{"lease", in_ms(*acquire.detached)}, {"note", acquire.note}};
    if (random().chance(200'000)) {
      acquire.locks.front().mode = lock::Shared{};
      query["mode"] = "shared";
    }
    if (acquire.wait) query["wait"] = in_ms(lock::Millis(random().between(1, 1'200)));
    const auto call = write("POST", "/v1/locks/" + name, query, acquire);
    co_await perform(call);
    const auto hung_up = call->hung_up.lock();
    if (!call->session && hung_up) co_await expect_no_hold(name, acquire.note, hung_up);
    if (!reply_to<lock::Granted>(call)) co_return;
    const auto token = call->hold->token;
    const auto token_text = std::to_string(token.value);
    co_await work();
    while (random().chance(300'000) && !agent_->winding_down()) {
      const lock::Renew renew{name, token, any_lease()};
      const auto renewal =
          write("PUT", "/v1/locks/" + name, {{"token", token_text}, {"lease", in_ms(renew.ttl)}}, renew);
      renewal->hold = call->hold;
      co_await perform(renewal);
      co_await work();
    }
    if (random().chance(300'000)) co_await write_record(name, token);
    if (random().chance(100'000)) co_return;
    const auto release =
        write("DELETE", "/v1/locks/" + name, {{"token", token_text}}, lock::Release{name, token});
    co_await perform(release);
    // A retry that comes this late must not acquire the lock again.
    if (call->session && random().chance(200'000)) co_await perform(call);
  }

  // A port that reaches the cluster leaves no hold to a client that hung up before the response.
  Task expect_no_hold(std::string name, std::string note, std::shared_ptr<HttpConnection> connection) {
    const Duration pause = std::chrono::milliseconds(10);
    for (int polls = 0; polls < 50 && !connection->is_over(); ++polls) co_await agent_->sleep(pause);
    if (!connection->is_over() || connection->may_have_left_hold) co_return;
    const auto call = read(name);
    co_await perform(call);
    const auto* view = reply_to<lock::NameView>(call);
    if (view && std::ranges::count(view->holders, note, &lock::Holder::note) > 0)
      agent_->fail("core_check", "http_hold_left: " + name + " is held for a client that hung up");
  }

  // The write is fenced unless the token is 0.
  Task write_record(std::string name, lock::Token token) {
    lock::SetStatus set;
    set.name = name;
    set.state = "done";
    set.value = unique_text();
    if (token) set.token = token;
    Query query = {{"state", set.state}, {"value", set.value}};
    if (token) query["token"] = std::to_string(token.value);
    const auto call = write("PUT", "/v1/records/" + name, query, set);
    co_await perform(call);
    const auto look = read(name);
    co_await perform(look);
  }

  Task break_hold(std::string name) {
    const auto look = read(name);
    co_await perform(look);
    const auto* view = reply_to<lock::NameView>(look);
    if (!view || view->holders.empty()) co_return;
    const lock::Break broken{name, view->holders.front().token, "a test", false};
    const Query query = {{"token", std::to_string(broken.token.value)}, {"reason", broken.reason}};
    const auto call = write("DELETE", "/v1/locks/" + name, query, broken);
    co_await perform(call);
  }

  // Only this client adds to its counter, so the sum shows how often its requests were applied.
  Task add() {
    const auto call = write("POST", "/v1/transactions", {}, lock::Transaction{});
    call->body = R"({"then": [{"add": ")" + tuning_.of + "/" + own_ + R"(sum", "by": 1}]})";
    call->is_recorded = false;
    ++sum_max_;
    co_await perform(call);
    if (call->result && base::holds_alternative<client::TimedOut>(call->result->outcome)) --sum_max_;
    const auto* committed = reply_to<lock::Committed>(call);
    if (!committed) co_return;
    const auto sum = committed->sums.front();
    if (sum <= sum_ || sum > sum_max_) {
      agent_->fail("core_check", "http_wrong_sum: the counter is " + std::to_string(sum) + ", expected " +
                                     std::to_string(sum_ + 1) + " to " + std::to_string(sum_max_));
    }
    sum_ = sum;
  }

  Task run_job() {
    lock::Once once;
    once.name = tuning_.of + "/job";
    once.keep = std::chrono::milliseconds(400);
    once.attempts = 3;
    once.on_fail = lock::OnFail::next;
    once.wait = random().chance(700'000);
    Query query = {
        {"keep", in_ms(once.keep)}, {"retries", "2"}, {"on_fail", "next"}, {"lease", in_ms(any_lease())}};
    if (once.wait) query["wait"] = in_ms(lock::Millis(random().between(1, 1'200)));
    const auto call = write("POST", "/v1/once/" + once.name, query, once);
    // The run lasts as long as the session, which is therefore not used for anything else.
    if (call->session) session_.reset();
    co_await perform(call);
    if (!reply_to<lock::Granted>(call)) co_return;
    const auto hold = *call->hold;
    const auto session = *call->result->session;
    co_await work();
    while (random().chance(300'000) && !agent_->winding_down()) {
      const auto renewal = of_session("PUT", session);
      renewal->hold = hold;
      co_await perform(renewal);
      co_await work();
    }
    if (random().chance(800'000)) co_await finish_job(hold);
    agent_->world().history.expire(hold.client, hold.name, hold.token, agent_->world_now(), true);
    const auto close = of_session("DELETE", session);
    co_await perform(close);
  }

  Task finish_job(HttpCall::Hold hold) {
    const auto output = unique_text();
    const lock::FinishOnce finish{hold.name, hold.token, random().chance(300'000) ? 1 : 0,
                                  base::Bytes(output), false};
    const Query query = {{"token", std::to_string(hold.token.value)},
                         {"code", std::to_string(finish.code)},
                         {"output", output}};
    const auto call = write("PUT", "/v1/once/" + hold.name, query, finish);
    co_await perform(call);
  }

  // Terraform repeats a request until it gets a response below 500. Terraform forces an UNLOCK with an
  // empty id, and OpenTofu with empty other fields.
  Task send_terraform(HttpCallPtr call, std::string id, bool is_forced = false) {
    const char* fields =
        is_forced ? R"("Operation": "", "Who": "")" : R"("Operation": "Apply", "Who": "terraform")";
    if (!id.empty()) call->body = R"({"ID": ")" + id + R"(", )" + fields + "}";
    do {
      if (call->result && call->result->status >= 500) call->result.reset();
      co_await http_->send_copy(call, true);
    } while ((!call->result || call->result->status >= 500) && !agent_->winding_down());
  }

  // Nothing but its own UNLOCK ends a lock on the first state. Clients force the second one open.
  Task apply_terraform() {
    const bool is_forced = random().chance(200'000);
    const auto name = tuning_.of + (is_forced ? "/forced-state" : "/state");
    const auto id = unique_text();
    const auto locking = plain("LOCK", "/v1/terraform/" + name);
    const auto unlock = plain("UNLOCK", "/v1/terraform/" + name);
    co_await send_terraform(locking, id);
    if (!has_succeeded(locking)) {
      const auto holder = locking->result ? locking->result->terraform_id : "";
      if (holder == id) agent_->fail("core_check", "http_terraform: " + id + " is refused for its own lock");
      // A lock of an earlier round remains after a crash, or if a copy of its LOCK came late.
      const std::string stale_id = is_forced ? "" : holder;
      if (is_forced || holder.starts_with(own_)) co_return co_await send_terraform(unlock, stale_id);
      // An UNLOCK with another id leaves the holder alone.
      const bool forces = random().chance(500'000);
      co_return co_await send_terraform(unlock, id, forces);
    }
    co_await work();
    const auto look = read(name, false);
    co_await perform(look);
    const auto* view = reply_to<lock::NameView>(look);
    if (view && !is_forced && (view->holders.empty() || !view->holders.front().note.ends_with(" " + id)))
      agent_->fail("core_check", "http_terraform: LOCK succeeded, but " + id + " does not hold " + name);
    co_await send_terraform(unlock, id);
  }

  // The stream breaks at any byte, and resumes at any server.
  Task watch(std::string name) {
    auto& watchers = agent_->world().watchers;
    const auto watcher = watchers.begin({name, std::nullopt});
    std::optional<std::uint64_t> last_id;
    for (int connections = 0; connections < 4 && !agent_->winding_down(); ++connections) {
      const auto connection = http_->follow(name, last_id);
      co_await work();
      connection->hang_up();
      auto text = connection->stream;
      if (random().chance(500'000)) text.resize(random().below(text.size() + 1));
      const auto replies = read_event_stream(text);
      if (last_id && !replies.empty() && base::holds_alternative<lock::Changes>(replies.front()))
        agent_->note("http_streams_resumed");
      for (const auto& reply : replies) {
        watchers.received(watcher, reply);
        last_id = id_after(reply, last_id);
      }
    }
  }

  std::uint64_t id_after(const lock::Reply& reply, std::optional<std::uint64_t> last_id) {
    const auto* changes = base::get_if<lock::Changes>(&reply);
    if (!changes) return base::get<lock::Reset>(reply).through;
    if (!last_id || (!changes->changes.empty() && changes->changes.front().index <= *last_id))
      agent_->fail("core_check", "http_stream: an event is repeated, or the stream has no initial reset");
    return changes->through;
  }

  ProgramTuning tuning_;
  std::string own_;  // begins every text that only this client writes
  Agent* agent_ = nullptr;
  HttpClient* http_ = nullptr;  // belongs to the current run()
  std::optional<lock::SessionId> session_;
  std::map<std::string, std::uint64_t> keys_used_;  // in that session, by method and path
  HttpCallPtr interrupted_;                         // the call with an idempotency key that is in progress
  std::uint64_t last_unique_ = 0;
  std::int64_t sum_ = 0;
  std::int64_t sum_max_ = 0;  // the number of additions that may have been applied
};

}  // namespace

std::unique_ptr<Program> make_http(const ProgramTuning& tuning, std::uint32_t number) {
  return std::make_unique<HttpProgram>(tuning, number);
}

}  // namespace sim
