#include "sim/machine/empty_server.hpp"

#include <limits>
#include <utility>

namespace sim {

namespace {
// No Server reaches this epoch, so it ignores the timers that are left when it starts.
constexpr std::uint32_t kEmptyServerEpoch = std::numeric_limits<std::uint32_t>::max();
}  // namespace

EmptyServer::EmptyServer(Place place, Queue& queue, Network& network, const Clock& clock,
                         RandomStream& random)
    : place_(place), network_(network), random_(random), loop_(clock, random, [&queue, place](Time at) {
        queue.push(at, {.kind = EventKind::server_wake, .actor = place, .epoch = kEmptyServerEpoch});
      }) {}

EmptyServer::~EmptyServer() {
  if (transport_) transport_->on_exit();
}

void EmptyServer::start(startup::Settings settings, std::size_t fragment_bytes) {
  transport_.emplace(place_, network_, loop_, fragment_bytes);
  listen(std::move(settings));
}

void EmptyServer::start_restored(startup::Settings settings, std::size_t fragment_bytes,
                                 startup::Successor successor, startup::PredecessorCheck::Done done) {
  transport_.emplace(place_, network_, loop_, fragment_bytes);
  predecessor_check_.emplace(
      *transport_, std::move(successor),
      [this, settings = std::move(settings), done = std::move(done)](const auto& refusal) {
        done(refusal);
        listen(settings);
      });
}

void EmptyServer::listen(startup::Settings settings) {
  // A shrunk run may draw zeros, and the numbers must still differ.
  const auto draw = [&] { return base::Random(++draws_ << 16 | place_).next() ^ random_.next(); };
  const auto directory = draw();
  record_ = startup::resume(std::move(record_), settings.self, directory, draw());
  network_.set_listening(place_, true);
  const auto save = [this](const startup::Record& record) {
    record_ = record;
    return true;
  };
  startup_.emplace(*transport_, std::move(settings), record_, "simulated",
                   startup::Startup::Handlers{save, [this](const auto& placed) { placement_ = placed; }});
}

void EmptyServer::stop() {
  if (!is_up()) return;
  network_.set_listening(place_, false);
  transport_->on_exit();
  predecessor_check_.reset();
  startup_.reset();
  transport_.reset();
  loop_.clear();
  callers_.clear();
  network_.close_all(place_);
}

std::optional<startup::Placement> EmptyServer::deliver(const Event& event) {
  if (event.kind == EventKind::server_wake && event.epoch == kEmptyServerEpoch) {
    loop_.run_one();
  } else if (event.kind == EventKind::segment) {
    on_segment(event.id, event.bytes);
  } else if (event.kind == EventKind::peer_frame && !network_.is_open(event.connection, place_)) {
    network_.refuse(event.connection, place_);
  } else if (event.kind == EventKind::reset && event.epoch == 0) {
    network_.on_reset(event.id, place_);
    if (!transport_->on_reset(event.id)) callers_.erase(event.id);
  }
  return std::exchange(placement_, std::nullopt);
}

void EmptyServer::on_segment(ConnectionNumber connection, const std::string& bytes) {
  if (!network_.is_open(connection, place_)) return network_.refuse(connection, place_);
  if (transport_->on_segment(connection, bytes)) return;
  if (!startup_) return network_.close(connection, place_);
  auto& reader = callers_.try_emplace(connection).first->second;
  reader.feed(bytes);
  for (;;) {
    const auto frame = reader.next();
    if (frame && !frame.value()) return;
    auto reply = frame ? reply_to(*frame.value()) : frame.failure();
    if (!reply) break;
    network_.send(connection, place_, std::move(reply).value());
  }
  network_.close(connection, place_);
  callers_.erase(connection);
}

base::Result<std::string> EmptyServer::reply_to(const wire::Frame& frame) const {
  if (frame.type == wire::FrameType::request) return startup_->reply(frame);
  if (frame.type != wire::FrameType::client_hello) return base::Error{"no peer is admitted"};
  return wire::encode_frame(wire::FrameType::server_hello, wire::encode(startup_->hello()));
}

}  // namespace sim
