// One simulated client: the client protocol of lockctl on a machine of its own, and the program that uses it.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/client/client.hpp"
#include "core/client/cluster_id_check.hpp"
#include "core/wire/codec.hpp"
#include "core/wire/frame.hpp"
#include "sim/check/history/history.hpp"
#include "sim/client/availability.hpp"
#include "sim/client/history_recorder.hpp"
#include "sim/client/object_store.hpp"
#include "sim/client/task.hpp"
#include "sim/client/watchers.hpp"
#include "sim/engine/coverage.hpp"
#include "sim/engine/distribution.hpp"
#include "sim/engine/machine_clock.hpp"
#include "sim/engine/random_streams.hpp"
#include "sim/machine/connections.hpp"

namespace sim {

class Agent;

// What an agent's program does, and what it remembers over a crash.
struct Program {
  virtual ~Program() = default;
  virtual Task run(Agent& agent) = 0;
};

// What all clients of a world share.
struct Surroundings {
  Queue& queue;
  Connections& network;
  History& history;
  Coverage& coverage;
  ObjectStore& store;
  Place servers;                                   // places below this one
  std::map<lock::SessionId, Place> sessions;       // whose each was, or is
  std::map<Place, lock::SessionId> open_sessions;  // as their clients know them
  bool winding_down = false;
  Availability availability = {};
  std::map<lock::SessionId, std::vector<lock::SessionId>> above =
      {};  // what each runs under, as its client says
  // What clients have been told of records: which revision is to be kept for how long.
  struct Written {
    lock::Revision revision;
    lock::Millis ttl;
  };
  std::map<std::string, Written> written = {};
  std::set<lock::Token> given_back = {};  // somebody asked to end these, or an entry of them
  std::optional<Time> raised = {};        // since when the cluster has been above its first level
  Watchers watchers = {};
  std::function<bool(Place)> is_stopped = {};  // nothing: none ever is
  std::vector<std::string> accounts = {};      // of clients, each once
  // Access keys (their digests) that were made for an account, in this order; also those that were revoked.
  std::map<std::string, std::vector<std::string>> access_keys = {};
  std::map<std::string, lock::Token> last_tokens = {};  // that clients were granted, by name
  bool has_strays = false;                              // endpoints may belong to several clusters
  check::History transactions = {};                     // on keys, in the order of their calls
};

class Agent {
 public:
  struct Made {
    Place place;
    std::string name;
    std::uint64_t seed;                                 // of the client protocol
    RandomStream& draws;                                // of the program
    Distribution ttl_ns = Distribution(5'000'000'000);  // of each session
    std::optional<Place> under = {};  // its sessions name that client's as their parent, where there is one
    std::string account = {};         // of its certificate; empty: it shows none
    bool shows_key = false;           // instead of it, the newest access key of that account
  };
  Agent(Made made, Surroundings& world, Clock clock, std::unique_ptr<Program> program);
  Agent(const Agent&) = delete;
  Agent& operator=(const Agent&) = delete;

  // For programs.
  client::CallId begin(client::Question question, std::optional<Duration> within = {},
                       lock::Consistency consistency = lock::Consistency::linearizable);
  void give_up(client::CallId call);
  // Gives back what that call was granted; requires that it was.
  client::CallId leave(client::CallId granted);
  // Talks to that server only from now on, or again to all of them, beginning with any: as a process of its
  // own would. For programs without a session, while nothing is asked.
  void turn_to(std::optional<Place> server);
  // Says it to each server, over a connection of its own that ends with the next one or with hang_up(): what
  // the client protocol would never say. It is no part of the history.
  void shout(const lock::Request& request);
  void hang_up();
  // What was answered to the last one, by whichever server.
  const std::vector<lock::Reply>& heard() const { return heard_; }
  // From the next connection on: an access key, by its digest, or with none its certificate again.
  void show_key(std::string digest) { key_ = std::move(digest); }
  const std::string& account() const { return made_.account; }
  Surroundings& world() { return world_; }
  const client::Finished* finished(client::CallId call) const;
  // Only where it is finished; nothing: the outcome is none of the servers'.
  template <class Reply>
  std::optional<Reply> reply(client::CallId call) const {
    const auto* outcome = finished(call);
    const auto* answer = outcome ? base::get_if<lock::Reply>(&outcome->outcome) : nullptr;
    const auto* wanted = answer ? base::get_if<Reply>(answer) : nullptr;
    return wanted ? std::optional<Reply>(*wanted) : std::nullopt;
  }
  // How far the last watch was told what happened.
  std::optional<std::uint64_t> told_through() const { return told_through_; }
  // Sessions of others that run under this client's.
  std::vector<lock::SessionId> runs_below() const;
  // Whether a hold still stands as far as this client can know.
  bool believes(lock::Token token) const { return holds_.contains(token); }
  RandomStream& random() { return random_; }
  bool winding_down() const { return world_.winding_down; }
  // Counted in the run's coverage.
  void note(const char* counter) { count(world_.coverage, counter); }
  Time world_now() const { return world_.queue.now(); }
  // By which the history knows it now.
  std::uint64_t history_number() const { return id_; }
  std::string address_of(Place server) const { return world_.network.address_of(server); }
  // A word to the object store, which travels for a while, whatever becomes of the client.
  enum class UploadStep { begin, commit };
  struct Upload {
    UploadStep step;
    std::string object;
    lock::Token token;
    Time read_at;  // when the client asked for the object's record
  };
  using RequestNumber = std::uint64_t;
  RequestNumber ask_store(Upload upload);
  std::optional<bool> store_answered(RequestNumber request) const;
  void learnt_done(const std::string& object) { world_.store.learnt_done(object, world_.queue.now()); }

  // What a program waits for: one of these, whichever comes first.
  struct Until {
    std::vector<client::CallId> calls = {};
    std::optional<Duration> time = {};
    std::optional<lock::Token> lost = {};
    std::optional<RequestNumber> request = {};
  };
  struct Awaited {
    Agent& agent;
    bool await_ready() const { return agent.satisfied(); }
    void await_suspend(std::coroutine_handle<> handle) { agent.waiting_ = handle; }
    void await_resume() const { agent.until_ = {}; }
  };
  Awaited until(Until until);
  Awaited sleep(Duration time) { return until({.time = time}); }
  Awaited answer(client::CallId call) { return until({.calls = {call}}); }

  // For the world.
  Place place() const { return made_.place; }
  // As whom a server knows who calls now.
  lock::Identity identity() const;
  Clock& clock() { return clock_; }
  std::uint32_t epoch() const { return epoch_; }
  bool is_up() const { return client_.has_value(); }
  bool done() const { return is_up() && task_.done(); }
  const std::string& name() const { return made_.name; }
  bool holds(const std::string& name) const;
  // The names that it holds as far as it can know.
  std::vector<std::string> held() const;
  std::string doing() const;
  // The oldest of its requests that no other client can hold up, and since when it has asked such and got no
  // answer: some it gave up.
  struct Unanswered {
    Time since;
    std::string what;
  };
  std::optional<Unanswered> unanswered() const;
  // Whether any answer may be on its way, but to those who stand and wait for news.
  bool is_asking() const;
  std::vector<std::pair<Time, lock::WaitStatus>> waits_for_news() const;  // since when
  // How often it has entered that hold, as far as it knows.
  std::uint64_t entries_of(lock::Token token) const;
  // What it counts on at this moment, by its own clock: names and tokens.
  std::vector<std::pair<std::string, lock::Token>> relies_on() const;
  std::optional<lock::SessionId> session() const;
  // "lock/1 (17), …": names and tokens.
  std::string holding() const;
  void start();
  void crash();

  void on_segment(ConnectionNumber connection, const std::string& bytes);
  void on_reset(ConnectionNumber connection);
  void on_wake();
  void on_silence(client::LinkId link);
  void on_alarm();
  void on_belief();
  // What it can't count on any more by its clock goes into the history.
  void check_belief();
  // Its clock has jumped: what is due now?
  void on_clock_jump();
  void on_store_request(RequestNumber request);
  void on_store_reply(RequestNumber request, bool accepted);

 private:
  friend struct Awaited;
  struct Link {
    client::Connect wanted;
    wire::FrameReader reader;
    base::Level known = base::kLevelFirst;  // by the server, as it has said
  };
  struct Asked {
    client::Question question;
    std::uint64_t client;  // in the history
    OperationNumber operation;
    Time begun;
    std::optional<client::Grant> left = {};
    std::optional<client::Asker> asker = {};  // once there is a session
    bool queued = false;
    bool leaves_detached = false;
    std::optional<Watchers::Number> watches = {};
  };
  struct Hold {
    std::vector<std::string> names;
    std::set<std::uint64_t> clients;  // as whom it was entered, in the history
    std::uint64_t attached = 0;       // entries that the session keeps
    std::uint64_t detached = 0;       // and those that have a lease
    std::optional<lock::LogTime> ends_by;
    std::optional<Instant> detached_until;
  };

  void make_client(std::optional<Place> server);
  std::vector<lock::SessionId> runs_under() const;
  void tell_who_asks();
  void step(const client::Input& input);
  void follow_session();
  void carry_out(client::Effects effects);
  void record(const client::Finished& finished);
  static const char* what_needs_only_servers(const Asked& asked);
  void count_reply(const Asked& asked, const lock::Reply& reply);
  void note_record(const lock::Operation& operation, const lock::Reply& reply);
  void follow_holds(const Asked& asked, const client::Finished& finished, const lock::Reply& reply);
  void granted(const Asked& asked, const client::Finished& finished, const lock::Granted& granted);
  void renewed(lock::Token token, const client::Finished& finished);
  void left(lock::Token token, bool detached);
  std::optional<Instant> deadline_of(const Hold& hold) const;
  std::optional<Instant> session_keeps(const Hold& hold) const;
  void lose(lock::Token token, Time from, bool closed = false);
  void lose_attached(lock::Token token, Time from, bool closed = false);
  void tell_over(lock::Token token, const Hold& hold, Time from, bool closed = false);
  void close_rest();
  void lose_bound_holds(Time from, bool closed = false);
  bool is_closing() const;
  void arm(std::optional<Instant> wake_at);
  bool satisfied() const;
  void resume();
  void hear(ConnectionNumber connection, const std::string& bytes);

  // agent_cluster_check.cpp
  void greeted(const client::Connect& wanted, const wire::ServerHello& hello);
  void on_probe_reply(ConnectionNumber connection, const std::string& bytes);
  void end_probe(ConnectionNumber connection, base::ClusterId cluster);
  void conclude(const client::ClusterIdCheck& check);
  void end_poll(client::LinkId link);

  Made made_;
  Surroundings& world_;
  Clock clock_;
  RandomStream& random_;
  std::unique_ptr<Program> program_;
  std::uint32_t epoch_ = 0;
  std::uint64_t id_ = 0;  // in the history
  std::uint64_t clients_made_ = 0;

  std::optional<client::Client> client_;
  std::map<ConnectionNumber, Link> links_;
  std::map<client::LinkId, ConnectionNumber> connections_;
  std::vector<std::string> endpoints_;
  // Whether the server that was reached belongs to the cluster that the endpoints mean.
  struct ClusterPoll {
    client::ClusterIdCheck check;
    std::map<ConnectionNumber, std::string> probes;  // the other endpoints
  };
  std::optional<ClusterPoll> poll_;
  std::string key_;  // shown instead of a certificate
  std::map<ConnectionNumber, wire::FrameReader> shouts_;
  std::vector<lock::Reply> heard_;
  client::CallId last_call_;
  std::map<client::CallId, Asked> asked_;
  Duration in_vain_{0};
  std::map<client::CallId, client::Finished> finished_;
  std::map<lock::Token, Hold> holds_;
  std::map<client::CallId, client::Grant> grants_;
  // Of this session: no longer counted on and not given back. What of it still stands ends with the session.
  std::map<lock::Token, std::vector<Hold>> unclosed_;
  std::optional<std::uint64_t> told_through_;
  std::set<lock::Token> lost_early_;  // told to be over before it was told to be granted
  std::optional<Instant> deadline_;   // of the session, as it was after the last step
  std::optional<Time> wake_armed_;
  std::optional<Instant> wake_wish_;
  std::optional<Time> belief_armed_;

  RequestNumber last_request_ = 0;
  std::map<RequestNumber, Upload> uploads_;
  std::map<RequestNumber, bool> answers_;

  Task task_;
  std::coroutine_handle<> waiting_;
  bool begun_ = false;  // the program has been resumed once
  bool running_ = false;
  Until until_;
  std::optional<Instant> alarm_;
};

}  // namespace sim
