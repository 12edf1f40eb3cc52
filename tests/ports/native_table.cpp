#include "core/wire/codec.hpp"
#include "core/wire/frame.hpp"
#include "tests/ports/table.hpp"

namespace ports_test {
namespace {

// Small requests are cheap to send, so their pipelines are deeper.
constexpr std::uint64_t kNativeDepth = 2'000;

using RequestOf = std::function<lock::Request(lock::SessionId, std::uint64_t number)>;

Row row_of(const char* name, RequestOf request) {
  return {Port::native, name, [request = std::move(request)](lock::SessionId session) {
            std::string all;
            for (std::uint64_t number = 1; number <= kNativeDepth && all.size() < kPipelineBytes; ++number)
              all += native_frame(number + 1, request(session, number));
            return all;
          }};
}

class Rows {
 public:
  void query(const lock::Query& query) {
    all.push_back(row_of(base::tag_name(query), [query](lock::SessionId, std::uint64_t) { return query; }));
  }
  void admin(const lock::Admin& admin) {
    all.push_back(row_of(base::tag_name(admin), [admin](lock::SessionId, std::uint64_t) { return admin; }));
  }
  void operation(const lock::Operation& operation) {
    all.push_back(
        row_of(base::tag_name(operation), [operation](lock::SessionId session, std::uint64_t number) {
          return lock::Command(
              lock::Sequenced{session, lock::Sequence(number), lock::Sequence(number - 1), operation});
        }));
  }
  std::vector<Row> all;
};

void add_operations(Rows& rows) {
  const std::string name = "red/held", text(kLargeBytes, 't');
  const std::vector<std::string> empties(400'000);
  const lock::Token token(1);
  lock::Acquire acquire;
  acquire.locks = {{name}};
  rows.operation(acquire);
  acquire.locks.resize(200'000);
  rows.operation(acquire);
  rows.operation(lock::Release{name, token});
  rows.operation(lock::Renew{name, token, lock::Millis(1'000)});
  rows.operation(lock::Cancel{lock::Sequence(1), text});
  lock::SetStatus status;
  status.name = "red/written";
  status.state = "done";
  status.value = text.substr(0, 60'000);
  rows.operation(status);
  rows.operation(lock::ClearStatus{status.name, {}});
  rows.operation(lock::Leave{lock::Sequence(1), text});
  rows.operation(lock::Downgrade{text, token});
  rows.operation(lock::Break{name, token, text, false});
  lock::Once once;
  once.name = name;
  rows.operation(once);
  lock::FinishOnce finish;
  finish.name = name;
  finish.output = base::Bytes(text);
  rows.operation(finish);
  rows.operation(lock::Transaction{{}, {}, {lock::PutKey{"red/written", base::Bytes(text), {}, {}}}});
  rows.operation(lock::Transaction{{}, {}, std::vector<lock::KeyWrite>(150'000, lock::EraseKey{})});
  rows.operation(lock::Transaction{
      {},
      std::vector<lock::RangeRead>(256, {lock::beginning_with("red/long/"), 2'000, lock::Revision(1u << 30)}),
      {}});
  rows.operation(lock::ChangePool{"red/pool", lock::PoolAction::add, empties});
  rows.operation(lock::RemoveJob{text});
  lock::ReportRun report;
  report.name = text;
  rows.operation(report);
  lock::PauseJob pause;
  pause.name = text;
  rows.operation(pause);
}

}  // namespace

std::string native_frame(std::uint64_t call, const lock::Request& request) {
  return wire::encode_frame(wire::FrameType::request, wire::encode(wire::ClientRequest{
                                                          call, lock::Consistency::linearizable, request}));
}

std::vector<Row> native_rows() {
  const std::vector<std::string> empties(400'000);
  Rows rows;
  rows.all = {row_of("open_session",
                     [](lock::SessionId, std::uint64_t) {
                       return lock::Command(lock::OpenSession{lock::Millis(100), "red", {}});
                     }),
              row_of("keep_alive", [](lock::SessionId session,
                                      std::uint64_t) { return lock::Command(lock::KeepAlive{session}); }),
              row_of("close_session", [](lock::SessionId session, std::uint64_t) {
                return lock::Command(lock::CloseSession{session});
              })};
  add_operations(rows);
  for (const auto& query : std::initializer_list<lock::Query>{
           lock::GetStatus{"red/records/1"}, lock::WaitStatus{"red/absent", {}},
           lock::WaitStatus{"red/records/1", {}}, lock::List{"red/", ""},
           lock::CheckHold{"red/held", lock::Token(1)}, lock::GetHealth{}, lock::GetAudit{"red/held", 0},
           lock::GetSettings{}, lock::Watch{"red/", {}}, lock::Watch{"kv:red/big/", {}},
           lock::Watch{"kv:red/absent/", {}, {}, false, true}, lock::GetPolicy{}, lock::GetBackup{},
           lock::GetKeys{lock::beginning_with("red/big/")},
           lock::GetKeys{lock::only("red/s"), 0, false, empties}, lock::GetGroups{},
           lock::GetEntries{"red/held", lock::Token(1)}})
    rows.query(query);
  for (const auto& admin : std::initializer_list<lock::Admin>{
           lock::AddMember{}, lock::ChangeMembers{}, lock::TransferLeadership{}, lock::TakeSnapshot{},
           lock::GetMembers{}, lock::GetMetrics{}, lock::Configure{}, lock::RaiseLevel{},
           lock::ChangePolicy{}, lock::AddGroup{}, lock::MoveNames{}, lock::ChangeMap{},
           lock::EndGracePeriod{}, lock::AskRedisPort{"red", empties}})
    rows.admin(admin);
  return rows.all;
}

}  // namespace ports_test
