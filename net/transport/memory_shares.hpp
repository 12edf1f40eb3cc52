// Divides the memory that a server keeps for its clients among their accounts. All ports and threads use one
// such object. A buffer grows only after its Reservation has.
#pragma once

#include <cstddef>
#include <memory>
#include <mutex>
#include <string>

#include "net/os/account_table.hpp"

namespace net {

class MemoryShares : public std::enable_shared_from_this<MemoryShares> {
 public:
  class Client;

  static constexpr std::size_t kDefaultLimit = 256u << 20;
  // A connection may always use this much, which is enough to renew and release its locks.
  static constexpr std::size_t kAllowanceBytes = 16u << 10;
  // All clients without a permission together may use this much beyond their allowances.
  static constexpr std::size_t kBytesWithoutRights = 2u << 20;

  void set_limit(std::size_t bytes);
  // The client has no permission until set_account() says otherwise.
  std::shared_ptr<Client> add_client();
  // Returns the bytes beyond the allowances.
  std::size_t used() const;

 private:
  friend class Reservation;

  struct Account {
    std::size_t bytes = 0;
  };

  mutable std::mutex mutex_;
  std::size_t limit_ = kDefaultLimit;
  std::size_t total_ = 0;
  AccountTable<Account> accounts_;
  std::shared_ptr<Account> without_rights_ = std::make_shared<Account>();
};

// The memory of one connection.
class MemoryShares::Client {
 public:
  explicit Client(std::shared_ptr<MemoryShares> shares)
      : shares_(std::move(shares)), account_(shares_->without_rights_) {}

  // Moves the client's reservations to this account. Without rules, only the total is limited.
  void set_account(const std::string& name, bool has_rules, bool has_rights);
  bool has_room(std::size_t more) const;

 private:
  friend class Reservation;

  // These two require the mutex.
  bool fits(std::size_t bytes) const;
  void set_bytes(std::size_t bytes);

  std::shared_ptr<MemoryShares> shares_;
  std::shared_ptr<Account> account_;
  bool has_rules_ = true;
  std::size_t bytes_ = 0;
};

// A part of a client's memory, which is given back on destruction. Without a client it has no limit.
class Reservation {
 public:
  explicit Reservation(std::shared_ptr<MemoryShares::Client> client = {}) : client_(std::move(client)) {}
  Reservation(Reservation&& other) noexcept;
  Reservation& operator=(Reservation&& other) noexcept;
  ~Reservation() { force(0); }

  // Returns false, and changes nothing, if the growth exceeds the account's share.
  [[nodiscard]] bool resize(std::size_t bytes) { return bytes == bytes_ || change(bytes, false); }
  // For memory that shrinks, or for which Client::has_room() was asked.
  void force(std::size_t bytes) {
    if (bytes != bytes_) change(bytes, true);
  }
  std::size_t size() const { return bytes_; }

 private:
  bool change(std::size_t bytes, bool is_forced);

  std::shared_ptr<MemoryShares::Client> client_;
  std::size_t bytes_ = 0;
};

// The reason for closing a connection whose buffers cannot grow.
inline constexpr const char* kNoMemoryShare =
    "buffer limit exceeded: the account has used its share of the server's memory";

}  // namespace net
